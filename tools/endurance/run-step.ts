// Runs one step of the schedule, and waits until the cluster and the clients have recovered from it.
import { valueOf } from '../conformance/harness/clients/metrics-page.ts';
import { ACKS_1_TOPIC } from './clients/workload.ts';
import type { Cluster, PartitionState } from './cluster/cluster.ts';
import { monitorOf } from './cluster/milena.ts';
import type { Node } from './cluster/node.ts';
import { EVENTS, isolatedBrokerIds, partitionsAtRisk, type PlacedEvent } from './events/events.ts';
import { DISTURBANCES, type Effect, type History } from './history.ts';
import { describeEvent, type Event, type Step } from './schedule.ts';
import { sleepSeconds, waitFor, waitForFlows } from './wait-for.ts';

/** A period of the timeline, in epoch milliseconds. */
export interface Period {
  type: 'fault' | 'election' | 'quiet';
  title: string;
  from: number;
  /** When the last fault ended. The recovery lasts from then to `until`. */
  healedAt?: number;
  until: number;
  /** Partitions, as `topic-partition`. */
  mayLoseAcks1In: string[];
  /** See `isolatedBrokerIds` in events/events.ts. */
  isolatedBrokerIds?: number[];
  /** Whether the only event is a cut between nodes, which leaves the clients connected. */
  keepsClients?: boolean;
  /** What must have been observed by `healedAt`. Without a `node`, any node will do. */
  effects?: { of: Effect['of']; node?: string | undefined }[];
  notes: string[];
}
export interface Run {
  cluster: Cluster;
  history: History;
  clients: { flows: string[]; setQuiet: (isQuiet: boolean) => void };
  timeline: Period[];
  print: (line: string) => void;
}

/** A quiet period begins after this long without a disturbance, because clients notice a dead connection late. */
const LULL_MS = 10_000;

/** Adds a period to the timeline while `work` runs, so that a step that fails is in the report too. */
async function during(
  { timeline, print }: Run,
  { type, title, mayLoseAcks1In }: Pick<Period, 'type' | 'title' | 'mayLoseAcks1In'>,
  work: (period: Period) => Promise<void>,
) {
  const period: Period = { type, title, mayLoseAcks1In, from: Date.now(), until: Date.now(), notes: [] };
  timeline.push(period);
  print(title);
  try {
    await work(period);
  } finally {
    period.until = Date.now();
  }
}

/** The brokers of `node` that an event hits: all, or with `brokerIndex` only one. */
function brokerIdsOf(cluster: Cluster, node: Node | undefined, { target, brokerIndex }: Event) {
  if (node?.role !== 'broker') return [];
  if (brokerIndex === undefined) return node.ids;
  const isLeaderHit = target === 'acks=1 leader' && node.ids.includes(acks1Leader(cluster));
  return [isLeaderHit ? acks1Leader(cluster) : node.ids[brokerIndex % node.ids.length]!];
}

const acks1Leader = ({ partitions }: Cluster) => partitions[`${ACKS_1_TOPIC}-0`]!.leader;

/** Gives each event its node. Two events of a step get different nodes. An event whose role the system lacks has none. */
async function withNodes(cluster: Cluster, events: Event[]): Promise<PlacedEvent[]> {
  const needsQuorum = events.some(({ target }) => target?.endsWith(' controller'));
  const activeId = needsQuorum ? (await cluster.operator.describeQuorum()).leaderId : undefined;
  const choose: Record<string, () => Node | undefined> = {
    'active controller': () => cluster.withId(activeId!),
    'standby controller': () => cluster.withRole('controller').find(({ id }) => id !== activeId),
    'acks=1 leader': () => cluster.withId(acks1Leader(cluster)),
  };
  const taken = new Set<Node | undefined>();
  return events.map((event) => {
    if (event.target === undefined) return event;
    const wanted = choose[event.target]?.() ?? cluster.nodes.find(({ name }) => name === event.target);
    const node = taken.has(wanted)
      ? cluster.nodes.find((each) => each.role === wanted?.role && !taken.has(each))
      : wanted;
    taken.add(node);
    return { ...event, node, brokerIds: brokerIdsOf(cluster, node, event) };
  });
}

/** Waits until every client has completed work that it began after this call. */
function waitForClients({ history, clients }: Run) {
  return waitForFlows(history, clients.flows);
}

/** Otherwise the controller does this every five minutes, also in a quiet period. */
async function electPreferredLeaders(run: Run) {
  const { cluster } = run;
  const isPreferred = ({ leader, replicas }: PartitionState) => leader === replicas[0];
  const moving = Object.keys(cluster.partitions).filter((name) => !isPreferred(cluster.partitions[name]!));
  if (moving.length === 0) return;
  await during(run, { type: 'election', title: 'elect the preferred leaders', mayLoseAcks1In: moving }, async () => {
    await cluster.operator.milena(['topic', 'elect-leader']);
    await cluster.waitForPartitions('do not have their preferred leader', isPreferred);
    await waitForClients(run);
  });
}

async function runEvents(run: Run, planned: Event[]) {
  const { cluster, history, clients, print } = run;
  const applies = ({ kind, target, node }: PlacedEvent) =>
    (cluster.system.isMilena || !EVENTS[kind].isMilenaOnly) &&
    (cluster.system.brokersPerMachine > 1 || !EVENTS[kind].needsSupervisor) &&
    (target === undefined || node !== undefined);
  const events = (await withNodes(cluster, planned)).filter(applies);
  if (events.length === 0) return print(`skipped, as it does not apply: ${planned.map(describeEvent).join('; ')}`);
  const describe = ({ node, target, brokerIds, brokerIndex, ...event }: PlacedEvent) =>
    describeEvent({
      ...event,
      target: target === node?.name ? target : `${node!.name} (${target})`,
      ...(brokerIndex !== undefined && (brokerIds === undefined ? { brokerIndex } : { broker: brokerIds[0] })),
    });
  const mayLoseAcks1In = partitionsAtRisk(cluster.partitions, events);
  await during(run, { type: 'fault', title: events.map(describe).join('; '), mayLoseAcks1In }, async (period) => {
    period.isolatedBrokerIds = events.flatMap((event) => isolatedBrokerIds(cluster, event));
    period.keepsClients = events.length === 1 && events[0]!.peers === 'nodes';
    period.effects = events.flatMap(({ kind, node }) => EVENTS[kind].effects.map((of) => ({ of, node: node?.name })));
    const note = (text: string) => {
      period.notes.push(text);
      print(`  ${text}`);
    };
    await Promise.all(
      events.map(async (event) => {
        await sleepSeconds(event.afterSeconds);
        await EVENTS[event.kind].run({ ...event, cluster, history, clients, note });
      }),
    );
    period.healedAt = Date.now();
    await Promise.all([waitForClients(run), cluster.waitUntilHealthy()]);
    print(`  recovered after ${((Date.now() - period.healedAt) / 1000).toFixed(1)} s`);
  });
  await electPreferredLeaders(run);
}

/** The quorum's epoch and the system's counters of changes, as lines. */
async function readCounters({ nodes, system, operator }: Cluster) {
  const lines = [`quorum epoch ${(await operator.describeQuorum()).leaderEpoch}`];
  for (const node of nodes)
    for (const line of await system.changeCounters(node, operator)) lines.push(`${node.name}: ${line}`);
  return lines;
}

/** Whether cluster health has had a finding within the last `LULL_MS`. */
function isReported(history: History, code: string) {
  return history.of('warning').some(({ at, message }) => at > Date.now() - LULL_MS && message.startsWith(code));
}

/** A broker sets a replica aside if it has lost its topic id, or was moved while the broker was down. */
async function deleteStrayDirectories({ cluster, history, print }: Run) {
  if (!isReported(history, 'STRAY_DIRECTORIES')) return;
  print('delete the stray directories');
  for (const id of cluster.withRole('broker').flatMap(({ ids }) => ids))
    await cluster.operator.milena(['broker', 'delete-strays', `${id}`, '--all']);
}

/**
 * After an outage of all brokers, an upload that was not committed looks like one of another copy of the cluster, and is
 * retained (decision 91). The audit shows whether its deletion has lost a record.
 */
async function deleteUnexplainedObjects({ cluster, history, timeline, print }: Run) {
  const hadOutage = timeline.some(({ title }) => /last-replica|kill-all/.test(title));
  // A starting broker marks such an upload with the time 0, but health reports it only after the leader's next sweep.
  const exist = async () =>
    isReported(history, 'UNEXPLAINED_OBJECTS') ||
    ((await cluster.store?.objects('topics/')) ?? []).some(({ key }) => key.endsWith('-0.unexplained'));
  if (!hadOutage || !(await exist())) return;
  print('delete the unexplained objects');
  const key = 'remote.log.unexplained.retention.ms';
  await cluster.operator.milena(['config', 'set', 'broker', 'default', `${key}=0`]);
  await waitFor(async () => {
    await sleepSeconds(2);
    return (await exist()) ? 'the unexplained objects remain' : undefined;
  });
  await cluster.operator.milena(['config', 'set', 'broker', 'default', '--delete', key]);
}

/** Waits for a recovery point that has begun since the last fault ended. */
function waitForRecoveryPoint({ cluster, timeline }: Run) {
  const healedAt = timeline.findLast(({ type }) => type === 'fault')?.healedAt ?? 0;
  return waitFor(async () => {
    for (const node of cluster.withRole('broker')) {
      const { text } = await cluster.operator.request(`${monitorOf(node)}/metrics`);
      if ((valueOf(text, 'milena_backup_recovery_point_timestamp_seconds') ?? 0) * 1000 > healedAt) return undefined;
    }
    await sleepSeconds(2);
    return 'the backup has no recovery point since the last fault';
  });
}

/** Describes a disturbance within the last `LULL_MS`; undefined if there is none. */
function recentDisturbance(history: History) {
  const latest = DISTURBANCES.flatMap((type) => history.of(type).slice(-1));
  const recent = latest.find(({ at }) => at > Date.now() - LULL_MS);
  return recent && `the cluster is not quiet: ${recent.client}: ${recent.message}`;
}

async function runQuietPeriod(run: Run, seconds: number) {
  const { cluster, history, clients } = run;
  clients.setQuiet(true);
  if (cluster.store !== undefined) await waitForRecoveryPoint(run);
  await deleteStrayDirectories(run);
  await deleteUnexplainedObjects(run);
  let before: string[] = [];
  await waitFor(async () => {
    if (recentDisturbance(history) !== undefined) return recentDisturbance(history);
    before = await readCounters(cluster);
    // A broker that is still busy with the last step misses its supervisor's scrape, and cluster health reports it late.
    const busy = before.find((line) => /milena_supervised_broker_up\S* 0$/.test(line));
    return busy === undefined ? recentDisturbance(history) : `the cluster is not quiet: ${busy}`;
  });
  await during(run, { type: 'quiet', title: `quiet for ${seconds} s`, mayLoseAcks1In: [] }, async () => {
    await sleepSeconds(seconds);
    for (const line of await readCounters(cluster))
      if (!before.includes(line)) history.report('change', 'metrics', `a counter has changed: ${line}`);
    await waitForClients(run);
    for (const node of cluster.nodes)
      history.add({ type: 'sample', client: node.name, at: Date.now(), role: node.role, ...node.measure() });
  });
  clients.setQuiet(false);
}

/** Throws if the cluster or a client does not recover in time, or if a command of the operator fails. */
export const runStep = (run: Run, step: Step) =>
  'events' in step ? runEvents(run, step.events) : runQuietPeriod(run, step.quietSeconds);
