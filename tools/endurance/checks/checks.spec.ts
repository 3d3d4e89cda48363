// Each check passes a correct history, and fails one with the defect that it exists for.
import {
  ACKS_1_TOPIC,
  CLIENTS,
  COMPACTED_TOPIC,
  flowsOf,
  LARGE_TOPIC,
  ORDERS_TOPIC,
  TOPICS,
} from '../clients/workload.ts';
import { partitionsAtRisk } from '../events/events.ts';
import { History, type EntryType, type Entry } from '../history.ts';
import type { Period } from '../run-step.ts';
import { checkCoordination } from './check-coordination.ts';
import { checkMachines } from './check-machines.ts';
import { checkQuietPeriods } from './check-quiet-periods.ts';
import { checkDelivery, checkRecords } from './check-records.ts';
import type { Finding } from './finding.ts';
import { longestPauses } from './longest-pauses.ts';

const MINUTE = 60_000;

type Draft<Type extends EntryType = Exclude<EntryType, 'effect'>> = {
  [Each in Type]: Omit<Entry<Each>, 'client' | 'at'> & { client?: string; at?: number };
}[Type];

/** Entries without a time get one from their order. */
function historyOf(entries: Draft[]) {
  const history = new History(() => {});
  entries.forEach((entry, index) => history.add({ client: 'c', at: 10_000 + index, ...entry }));
  return history;
}

const messagesOf = (findings: Finding[]) => findings.map(({ message }) => message);
const period = (fields: Pick<Period, 'from' | 'until'> & Partial<Period>): Period => ({
  type: 'fault',
  title: '',
  mayLoseAcks1In: [],
  notes: [],
  ...fields,
});

/** The entries of one partition. A record is named by its sequence number. */
function partition(topic: string) {
  const record = (sequence: number, offset: number) => ({
    topic,
    partition: 0,
    offset,
    producer: 'p',
    sequence,
    sentAt: 0,
  });
  return {
    ack: (sequence: number, offset: number, more = {}): Draft<'ack'> => ({
      type: 'ack',
      bytes: 1,
      ...record(sequence, offset),
      ...more,
    }),
    read: (group: string, sequence: number, offset: number): Draft<'read'> => ({
      type: 'read',
      group,
      ...record(sequence, offset),
    }),
    /** The final log, from `start` on. */
    audit: (sequences: number[], start = 0): Draft[] => [
      ...sequences.map((sequence, index): Draft => ({
        type: 'read',
        group: 'audit',
        ...record(sequence, start + index),
      })),
      { type: 'log-start', topic, partition: 0, offset: start },
    ],
  };
}

/** The findings about the log itself, without those about delivery to the groups. */
const logFindings = (entries: Draft[], timeline: Period[] = []) =>
  messagesOf(checkRecords(historyOf(entries), timeline).findings).filter((text) => !text.includes('never reached'));

describe('records with acks=all', () => {
  const { ack, read, audit } = partition(LARGE_TOPIC);

  it.each([
    ['all records are in the final log', [ack(0, 0), ack(1, 1), ...audit([0, 1])]],
    ['retention has deleted a record', [ack(0, 0), ack(1, 1), ...audit([1], 1)]],
    ['an acknowledgement has no offset', [ack(0, -1), ...audit([0])]],
    ['no consumer has read a record without an offset yet', [ack(0, -1)]],
    ['a group reads a record twice', [ack(0, 0), read('g', 0, 0), read('g', 0, 0), ...audit([0])]],
  ])('pass if %s', (_, entries) => expect(logFindings(entries)).toEqual([]));

  it.each([
    ['a record is gone after it was read', [ack(0, 0), ack(1, 1), read('g', 1, 1), ...audit([0])], /^1 .* lost: p\/1 /],
    ['an offset was reused before retention deleted it', [ack(0, 0), ack(1, 0), ...audit([], 1)], /^1 .* lost: p\/0 /],
    ['an offset was reused in a run that has no audit', [ack(0, 0), ack(1, 0)], /^1 .* lost: p\/0 /],
    ['a record is in the log twice', [ack(0, 0), ...audit([0, 0])], /^1 records are duplicated/],
    ['two records are swapped', [ack(0, 1), ack(1, 0), ...audit([1, 0])], /^1 records are out of order/],
    ['an aborted record was read', [{ ...read('g', 0, 0), producer: 'aborted' }], /^1 records of aborted/],
  ])('fail if %s', (_, entries, pattern) => expect(logFindings(entries)).toEqual([expect.stringMatching(pattern)]));
});

describe('records with acks=1', () => {
  const { ack, read, audit } = partition(ACKS_1_TOPIC);
  const lostOne = [ack(0, 0), ack(1, 0), ...audit([1])];
  const fault = { from: 9_000, until: 20_000 };
  const mayLoseAcks1In = [`${ACKS_1_TOPIC}-0`];

  it('may be lost only in a period in which Apache Kafka may lose them', () => {
    expect(logFindings(lostOne, [period({ ...fault, mayLoseAcks1In })])).toEqual([]);
    expect(logFindings(lostOne, [period(fault)])).toEqual([expect.stringMatching(/^1 records with acks=1 are lost/)]);
    expect(logFindings(lostOne, [period({ from: 15_000, until: 20_000, mayLoseAcks1In })])).toHaveLength(1);
  });

  it('may be lost only in a partition whose leader the fault hits', () => {
    const partitions = { 't-0': { leader: 1001 }, 't-1': { leader: 2 } };
    const machine = { node: { role: 'broker' }, brokerIds: [1, 1001] };
    const shortPause = { kind: 'pause' as const, ...machine, seconds: 3 };
    const controllerKill = { kind: 'kill' as const, node: { role: 'controller', id: 101 } };
    expect(partitionsAtRisk(partitions, [{ kind: 'kill', ...machine }])).toEqual(['t-0']);
    expect(partitionsAtRisk(partitions, [{ kind: 'kill-broker', ...machine, brokerIds: [1] }])).toEqual([]);
    expect(partitionsAtRisk(partitions, [shortPause])).toEqual([]);
    expect(partitionsAtRisk(partitions, [shortPause, controllerKill])).toEqual(['t-0']);
    expect(partitionsAtRisk(partitions, [{ kind: 'kill-all' }])).toEqual(['t-0', 't-1']);
    expect(logFindings(lostOne, [period({ ...fault, mayLoseAcks1In: [`${ACKS_1_TOPIC}-1`] })])).toHaveLength(1);
  });

  it('must not be lost once a consumer has read them', () => {
    const entries = [ack(0, 0), read('g', 0, 0), ...audit([1])];
    expect(logFindings(entries, [period({ ...fault, mayLoseAcks1In })])).toHaveLength(1);
  });

  it('may be duplicated', () => {
    expect(checkRecords(historyOf([ack(0, 1), ...audit([0, 0])]), []).counts.duplicatedAcks1).toBe(1);
    expect(logFindings([ack(0, 1), ...audit([0, 0])])).toEqual([]);
  });
});

describe('a compacted topic', () => {
  const { ack, audit } = partition(COMPACTED_TOPIC);
  const acks = [ack(0, 0, { key: 'a' }), ack(1, 1, { key: 'a' }), ack(2, 2, { key: 'b' })];
  const deleted = [...acks, ack(3, 3, { key: 'b', isTombstone: true })];

  it('passes with any amount of compaction', () => {
    for (const log of [[0, 1, 2, 3], [1, 3], [1]]) expect(logFindings([...deleted, ...audit(log)])).toEqual([]);
  });

  it.each([
    ['an older value', [...acks, ...audit([0, 2])]],
    ['a missing key', [...acks, ...audit([1])]],
    ['a deleted key that is back', [...deleted, ...audit([1, 2])]],
  ])('fails with %s', (_, entries) => expect(logFindings(entries)).toEqual([expect.stringMatching(/^1 keys/)]));

  it.each([
    ['an older value after the last one', [1, 0, 2], [/out of order/, /^1 keys/]],
    ['a record that is stored twice', [1, 1, 2], [/duplicated/]],
  ])('fails with %s', (_, log, patterns) =>
    expect(logFindings([...acks, ...audit(log)])).toEqual(patterns.map((pattern) => expect.stringMatching(pattern))),
  );
});

it('requires each order to reach every group, also through the pipelines', () => {
  const orders = partition(ORDERS_TOPIC);
  const entries = [
    orders.ack(0, 0),
    ...['app.share', 'app.pipeline-java', 'app.pipeline-librdkafka'].map((group) => orders.read(group, 0, 0)),
    partition('app.invoices-java').read('app.billing-of-java', 0, 0),
  ];
  expect(messagesOf(checkDelivery(historyOf(entries)))).toEqual([
    expect.stringContaining('never reached group app.billing-of-librdkafka'),
  ]);
});

describe('coordination', () => {
  const position = { group: 'g', topic: 't', partition: 0 };
  const commit = (offset: number, at: number): Draft<'commit'> => ({ type: 'commit', ...position, offset, at });
  const fetch = (offset: number, sentAt: number, at: number): Draft<'offset-fetch'> => ({
    type: 'offset-fetch',
    ...position,
    brokerId: 4,
    offset,
    sentAt,
    at,
  });
  const read = (offset: number, client = 'c'): Draft<'read'> => ({
    type: 'read',
    producer: 'p',
    sequence: offset,
    sentAt: 0,
    ...position,
    client,
    offset,
  });
  const accept = (offset: number): Draft => ({ type: 'accept', ...position, offset });
  const write = (version: number): Draft => ({ type: 'lock-write', version });
  const findings = (entries: Draft[], timeline: Period[] = []) => checkCoordination(historyOf(entries), timeline);

  it('passes a fetch that overlaps a commit', () => {
    expect(findings([commit(5, 20), fetch(3, 10, 30), accept(1), accept(2), write(1), write(3)])).toEqual([]);
  });

  it('passes records that are delivered again before their commit, or to a member that has lost the partition', () => {
    expect(findings([read(0), read(1), read(0), read(1), commit(2, 20_000), { ...read(1, 'd'), at: 20_001 }])).toEqual(
      [],
    );
  });

  it('lets an isolated broker that keeps its clients miss only the commits of a pipeline', () => {
    const timeline = [period({ from: 25, until: 50, isolatedBrokerIds: [4], keepsClients: true })];
    const staleIn = (kind: string) => {
      const group = CLIENTS.find((client) => client.kind === kind)!.group!;
      return [commit(7, 30), fetch(5, 40, 41)].map((entry) => ({ ...entry, group }));
    };
    expect(findings(staleIn('pipeline'), timeline)).toEqual([]);
    expect(findings(staleIn('consumer'), timeline)).toHaveLength(1);
  });

  it('lets only an isolated broker miss commits, and only those of its fault', () => {
    const timeline = [period({ from: 25, until: 50, isolatedBrokerIds: [4] })];
    const commits = [commit(5, 20), commit(7, 30)];
    expect(findings([...commits, fetch(5, 40, 41)], timeline)).toEqual([]);
    expect(findings([...commits, fetch(4, 40, 41)], timeline)).toHaveLength(1);
    expect(findings([...commits, fetch(5, 51, 52)], timeline)).toHaveLength(1);
    expect(findings([...commits, fetch(5, 40, 41), { ...fetch(5, 42, 43), brokerId: 5 }], timeline)).toHaveLength(1);
  });

  it.each([
    ['a fetch that misses a commit', [commit(5, 20), fetch(3, 21, 30)]],
    ['a fetch that goes behind an earlier one', [fetch(5, 10, 20), fetch(3, 21, 30)]],
    ['a member that reads below its commit', [commit(1, 20), read(0)]],
    ['records that arrive out of order', [read(1), read(0)]],
    ['a record that is accepted twice', [accept(1), accept(1)]],
    ['a lost write under the lock', [write(1), write(1)]],
  ])('fails %s', (_, entries) => expect(findings(entries)).toHaveLength(1));
});

describe('machines', () => {
  const assignment = (...ids: number[]): Draft => {
    return { type: 'assignment', name: 't-0', replicas: ids.map((id) => ({ id, machine: `machine-${id % 1000}` })) };
  };
  const failover = (ms: number, hasAcks1 = false, fencedMs = ms): Draft => ({
    type: 'failover',
    brokerId: 1,
    fencedMs,
    ms,
    hasAcks1,
  });
  const orphans = (ms: number, wasKilled: boolean): Draft => ({ type: 'orphans', ms, wasKilled });

  it('pass with a replica that moves within its machine, and report the slowest failover of each kind', () => {
    const entries = [assignment(1001, 2, 3, 1), failover(2000), failover(300), failover(9500, true), orphans(80, true)];
    const { findings, figures } = checkMachines(historyOf(entries));
    expect(findings).toEqual([]);
    expect(Object.values(figures)).toEqual(['2000 ms', '9500 ms', '80 ms']);
  });

  it.each([
    ['two replicas on one machine', assignment(1, 1001, 2), /two replicas on one machine: t-0 on 1 /],
    ['a reassignment between such assignments', assignment(1, 1001, 2, 1002), /two replicas on one machine/],
    ['a failover of more than 2 s', failover(2001), /too late: broker 1 after 2001 ms \(fenced after 2001 ms\)/],
    ['new leaders that the gateway reports late', failover(3201, false, 200), /too late/],
    ['a failover with acks=1 long after the session', failover(11_001, true), /too late/],
    ['a broker that runs on after its supervisor was killed', orphans(1_001, true), /outlived/],
    ['a supervisor that exits before its brokers', orphans(20, false), /outlived/],
  ])('fail with %s', (_, entry, pattern) =>
    expect(messagesOf(checkMachines(historyOf([entry])).findings)).toEqual([expect.stringMatching(pattern)]),
  );
});

describe('quiet periods', () => {
  const quiet = (minute: number) => period({ type: 'quiet', from: minute * MINUTE, until: (minute + 1) * MINUTE });
  const timeline = [period({ from: 0, until: MINUTE }), quiet(1), quiet(6), quiet(12)];
  const findings = (entries: Draft[]) => messagesOf(checkQuietPeriods(historyOf(entries), timeline));
  const samples = (...counts: number[]) =>
    [2, 7, 13].map((minute, index): Draft => {
      const resources = { processCount: 1, memoryBytes: 1, diskBytes: 1, descriptors: counts[index]! };
      return { type: 'sample', role: 'broker', at: minute * MINUTE, ...resources };
    });

  it.each(['error', 'warning', 'change'] as const)('allow an entry of type %s only outside of them', (type) => {
    expect(findings([{ type, at: 0.5 * MINUTE, message: 'x' }])).toEqual([]);
    expect(findings([{ type, at: 6.5 * MINUTE, message: 'x' }])).toEqual(['1 things happened in a quiet period: c: x']);
  });

  it('allow resources to grow only during the warm-up', () => {
    expect(findings(samples(10, 400, 420))).toEqual([]);
    expect(findings(samples(10, 400, 800))).toEqual(['descriptors of the role broker grew from 400 to 800']);
  });
});

it('measures pauses and progress for each partition', () => {
  const ack = (number: number, at: number): Draft => ({
    ...partition('t').ack(0, 0),
    partition: number,
    at,
    sentAt: at - 1,
  });
  const history = historyOf([ack(0, 10), ack(1, 10), ack(0, 20), ack(0, 30), ack(1, 30), ack(0, 40)]);
  expect(longestPauses(history)[0]).toMatchObject({ flow: 'c writes t-1', ms: 20 });
  expect(history.behind(['c writes t-0', 'c writes t-1', 'c writes t-2'], 35)).toEqual([
    'c writes t-1',
    'c writes t-2',
  ]);
});

it('notices a member that is stuck while the other one has its partitions', () => {
  const history = historyOf([
    { type: 'commit', client: 'classic-java', group: 'app.classic', topic: LARGE_TOPIC, partition: 0, offset: 0 },
  ]);
  const flows = CLIENTS.filter(({ group }) => group === 'app.classic').flatMap((client) => flowsOf(client, TOPICS));
  expect(history.behind(flows, 0).filter((flow) => flow.endsWith('consumes'))).toEqual(['classic-librdkafka consumes']);
});
