import type { Uuid } from '@milena/model';
import { decideFormat, type ControllerState, type EmptyNode, type Survey } from './decide-format';

const SERVERS = ['c1:9093', 'c2:9093', 'c3:9093'];
const BROKER: EmptyNode = { isController: false, bootstrapServers: SERVERS, candidate: undefined };
const DOWN: ControllerState = { kind: 'unknown', reason: 'refused' };
const FOLLOWER: ControllerState = { kind: 'formatted', clusterId: 'X' };

const incarnation = (id: number) => `process-${id}` as Uuid;
const controller = (id: number): EmptyNode => ({
  ...BROKER,
  isController: true,
  candidate: { address: `c${id}:9093`, incarnationId: incarnation(id) },
});
const empty = (nodeId: number, more = {}): ControllerState => ({
  kind: 'unformatted',
  nodeId,
  incarnationId: incarnation(nodeId),
  bootstrapServers: SERVERS,
  objection: undefined,
  ...more,
});
const leader = (voterCount: number, isDynamic = true): ControllerState => ({
  kind: 'formatted',
  clusterId: 'X',
  leading: { voterCount, isDynamic },
});
const survey = (...states: ControllerState[]): Survey => new Map(states.map((each, at) => [`c${at + 1}:9093`, each]));
const decide = (node: EmptyNode, ...states: ControllerState[]) =>
  decideFormat(node, survey(...states), survey(...states));
const waiting = (text: string) => ({ kind: 'wait', reason: expect.stringContaining(text) as string });

describe('decideFormat', () => {
  it('lets only the lowest controller found, and only if every bootstrap server is unformatted', () => {
    const states = (id: number) => [empty(id), DOWN, FOLLOWER, leader(3)];
    const surveys = states(1).flatMap((a) => states(2).flatMap((b) => states(3).map((c) => [a, b, c])));
    const founders = [controller(1), controller(2), controller(3), controller(4), BROKER].flatMap((node) =>
      surveys.filter((each) => decide(node, ...each).kind === 'found').map((each) => [node, each]),
    );
    expect(founders).toEqual([[controller(1), [empty(1), empty(2), empty(3)]]]);
  });

  it('founds only after two confirmations from the same processes', () => {
    const latest = survey(empty(1), empty(2), empty(3));
    const restarted = survey(empty(1), empty(2), empty(3, { incarnationId: incarnation(9) }));
    for (const previous of [survey(), survey(empty(1), FOLLOWER, empty(3)), restarted]) {
      expect(decideFormat(controller(1), latest, previous)).toEqual(waiting('second confirmation'));
    }
  });

  it('does not found while any controller objects', () => {
    const objecting = empty(3, { objection: 'node 1 has a cluster' });
    for (const node of [controller(1), controller(2), BROKER]) {
      expect(decide(node, empty(1), empty(2), objecting)).toEqual(waiting('node 1 has a cluster'));
    }
  });

  it('does not found if another controller might found too', () => {
    expect(decide(controller(1), empty(1), empty(1), empty(3))).toEqual(waiting('both have node.id 1'));
    const wider = empty(2, { bootstrapServers: ['c0:9093', ...SERVERS] });
    expect(decide(controller(1), empty(1), wider, empty(3))).toEqual(waiting('controller 2 at c2:9093 has different'));
    const bootstrapServers = ['balancer:9093'];
    const balanced = new Map([['balancer:9093', empty(1, { bootstrapServers })]]);
    expect(decideFormat({ ...controller(1), bootstrapServers }, balanced, balanced)).toEqual(
      waiting('not a bootstrap server at c1:9093'),
    );
  });

  it('joins a cluster only if it has a leader and no rival', () => {
    expect(decide(controller(1), empty(1), leader(3), DOWN)).toEqual({ kind: 'join', clusterId: 'X' });
    expect(decide(controller(1), empty(1), FOLLOWER, empty(3))).toEqual(waiting('no reachable leader'));
    expect(decide(BROKER, leader(3), { kind: 'formatted', clusterId: 'Y' }, DOWN)).toEqual(waiting('X and Y'));
  });

  it('lets a broker but no controller join a static quorum', () => {
    expect(decide(controller(1), empty(1), leader(3, false), FOLLOWER)).toEqual(waiting('static quorum'));
    expect(decide(BROKER, DOWN, leader(3, false), FOLLOWER).kind).toBe('join');
  });

  it('holds a broker back until the quorum survives the loss of a disk', () => {
    expect(decide(BROKER, leader(2), FOLLOWER, FOLLOWER)).toEqual(waiting('2 of the 3'));
    expect(decide(controller(3), leader(1), FOLLOWER, empty(3)).kind).toBe('join');
    expect(decide({ ...BROKER, bootstrapServers: ['c1:9093'] }, leader(1)).kind).toBe('join');
  });
});
