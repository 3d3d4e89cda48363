import { NO_NODE } from '@milena/model';
import { modeRecord } from '../balancing/mode-record';
import { fenceBroker } from '../cluster/fence-broker';
import { clusterWith } from '../testing/partition-fixture';
import { REQUEST_DEFAULTS, Scenario } from '../testing/scenario';
import { MAX_CHANGED_PARTITIONS } from './alter-partition-reassignments';
import { CHANGES_PER_PART } from './decision-part';
import { electLeaders, type ElectLeadersRequest } from './elect-leaders';

const everywhere = (brokerIds: readonly number[], count: number) =>
  Array.from({ length: count }, (_, partition) => ({ partition, brokerIds }));

const STALE = Array.from({ length: 10 }, (_, at) => `stale${at}`);

/** Broker 1 is down and had the only replicas of `lost`. Broker 2 has stale replicas of the other topics. */
function setUp(): Scenario {
  const scenario = new Scenario({}, { elr: false });
  scenario.start(1);
  scenario.start(2);
  scenario.createTopics([{ name: 'lost', assignments: everywhere([1], MAX_CHANGED_PARTITIONS) }]);
  scenario.createTopics(STALE.map((name) => ({ name, assignments: everywhere([1, 2], 1) })));
  scenario.fence(2);
  const atOnce = { recordsMax: 20_000, partitionsMax: 20_000 };
  scenario.commit(fenceBroker(scenario.image, scenario.image.broker(1)!, scenario.defaults, { limits: atOnce }));
  scenario.heartbeat(2);
  return scenario;
}

const leaderOf = ({ image }: Scenario, topic: string) => image.topicByName(topic)?.partition(0)?.leader;

describe('a requested election', () => {
  it('for all partitions is not limited by partitions that have no electable replica', () => {
    const scenario = setUp();
    expect(STALE.map((topic) => leaderOf(scenario, topic))).toEqual(STALE.map(() => NO_NODE));
    const request = { principal: 'User:alice', electionType: 'UNCLEAN', topics: undefined } as const;
    scenario.commit(
      electLeaders(
        scenario.image,
        { ...request, validateOnly: false, timeoutMs: 1000 },
        { defaults: scenario.defaults, logsOf: () => [] },
      ),
    );
    expect(STALE.map((topic) => leaderOf(scenario, topic))).toEqual(STALE.map(() => 2));
    expect(leaderOf(scenario, 'lost')).toBe(NO_NODE);
  });

  it('of type UNCLEAN chooses the longest log among the active replicas', () => {
    const scenario = new Scenario();
    for (const id of [1, 2, 3, 4]) scenario.start(id);
    scenario.createTopics([{ name: 't', assignments: everywhere([1, 2, 3, 4], 1) }]);
    for (const id of [1, 2, 3, 4]) scenario.fence(id);
    for (const id of [1, 2]) scenario.heartbeat(id);
    const logsOf = () => [1, 2, 3].map((id) => ({ brokerId: id, lastEpoch: 0, endOffset: 10 * id, epochStarts: [] }));
    const request = { ...REQUEST_DEFAULTS, electionType: 'UNCLEAN', topics: undefined } as const;
    scenario.commit(electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf }));
    expect(leaderOf(scenario, 't')).toBe(2);
  });

  it('is not needed once a topic enables unclean election, however the value is spelled', () => {
    const scenario = setUp();
    const allow = { name: 'unclean.leader.election.enable', operation: 'SET', value: ' TRUE' } as const;
    expect(scenario.alterConfigs({ type: 'TOPIC', name: 'stale0' }, [allow])).toMatchObject({ ok: true });
    expect(['stale0', 'stale1'].map((topic) => leaderOf(scenario, topic))).toEqual([2, NO_NODE]);
  });
});

describe('elections for partitions led by their second replica', () => {
  function elected(length: number, requested: Partial<ElectLeadersRequest>) {
    const { scenario } = clusterWith(Array.from({ length }, () => ({ leader: 2 })));
    const request = { ...REQUEST_DEFAULTS, electionType: 'PREFERRED', topics: undefined, ...requested } as const;
    let part = electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf: () => [] });
    let held = part.records.length;
    while (part.next !== undefined) {
      part = part.next(scenario.image);
      held += part.records.length;
    }
    const errors = part
      .respond(undefined)
      .topics.map(({ partitions }) => partitions.map(({ result }) => (result.ok ? 'NONE' : result.error.code)));
    return { held, errors };
  }

  it('run once for a duplicate partition', () => {
    const topics = [{ name: 't', partitions: [0, 0] }];
    expect(elected(1, { topics })).toEqual({ held: 1, errors: [['NONE', 'INVALID_REQUEST']] });
  });

  it('do not run for a validate-only request', () => {
    expect(elected(1, { validateOnly: true })).toEqual({ held: 0, errors: [['NONE']] });
  });

  it('fail if no replica can lead, including the current leader', () => {
    const { scenario } = clusterWith([{ replicas: [4, 5], isr: [5], leader: 5 }]);
    const request = { ...REQUEST_DEFAULTS, electionType: 'PREFERRED', topics: undefined } as const;
    const { topics } = scenario.commit(
      electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf: () => [] }),
    );
    expect(topics[0]?.partitions).toMatchObject([{ result: { error: { code: 'PREFERRED_LEADER_NOT_AVAILABLE' } } }]);
  });

  it('of type UNCLEAN are not needed, and the response omits the topic', () => {
    expect(elected(1, { electionType: 'UNCLEAN' })).toEqual({ held: 0, errors: [] });
  });

  it('respond for a requested topic without partitions', () => {
    expect(elected(1, { topics: [{ name: 't', partitions: [] }] })).toEqual({ held: 0, errors: [[]] });
  });

  it('are written in parts, and a later part does not elect a broker that was fenced meanwhile', () => {
    const { scenario, stateNow } = clusterWith(Array.from({ length: CHANGES_PER_PART + 1 }, () => ({ leader: 2 })));
    const request = { ...REQUEST_DEFAULTS, electionType: 'PREFERRED', topics: undefined } as const;
    const first = electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf: () => [] });
    scenario.commit(first);
    expect([CHANGES_PER_PART - 1, CHANGES_PER_PART].map((at) => stateNow(at)?.leader)).toEqual([1, 2]);
    scenario.fence(1);
    const { topics } = scenario.commit(first.next!(scenario.image));
    expect(topics[0]?.partitions.slice(-2)).toMatchObject([
      { result: { ok: true } },
      { result: { error: { code: 'PREFERRED_LEADER_NOT_AVAILABLE' } } },
    ]);
  });

  it('are limited in number', () => {
    const { held, errors } = elected(MAX_CHANGED_PARTITIONS + 1, {});
    expect([held, errors[0]?.at(-1)]).toEqual([MAX_CHANGED_PARTITIONS, 'POLICY_VIOLATION']);
  });
});

describe('a preferred leader election whose preferred replica is out of sync', () => {
  it.each([
    ['fails instead of replacing a leader in maintenance mode with a third replica', 2, false, 2],
    ['elects another in-sync replica for a partition without a leader', NO_NODE, true, 3],
  ])('%s', (_name, leader, ok, newLeader) => {
    const { scenario } = clusterWith([{ leader, isr: [2, 3] }]);
    scenario.append([modeRecord(2, 'MAINTENANCE')]);
    const request = { ...REQUEST_DEFAULTS, electionType: 'PREFERRED', topics: undefined } as const;
    const { topics } = scenario.commit(
      electLeaders(scenario.image, request, { defaults: scenario.defaults, logsOf: () => [] }),
    );
    expect([topics[0]?.partitions[0]?.result.ok, leaderOf(scenario, 't')]).toEqual([ok, newLeader]);
  });
});
