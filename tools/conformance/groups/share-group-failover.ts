import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { kafkaTool, table } from '../harness/clients/kafka-tools.ts';
import { startLoad, type LoadRow } from '../harness/clients/load.ts';
import { startShareMember, type ShareMember } from '../harness/clients/share-member.ts';
import { capture, expect, until, withDetails } from '../harness/process.ts';

export const title = 'a share group of Java consumers accepts every record once while a partition leader is killed';
export const needs = ['python', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const partitions = 2;
const settleMs = 90_000;
const topic = 'shared';
const group = 'sharers';
const times = ['record.lock.duration.ms=5000', 'heartbeat.interval.ms=1000'];
const settings = times.flatMap((each) => [`group.share.${each}`, `group.share.min.${each}`]);

/** The values whose acknowledgement succeeded, each with the time of the response. Fails if one is accepted twice. */
function acceptedBy(members: readonly ShareMember[]) {
  const accepted = new Map<string, number>();
  for (const { what, atMs, value } of members.flatMap(({ events }) => events)) {
    if (what !== 'accepted') continue;
    expect(!accepted.has(value), `${value} was accepted twice`);
    accepted.set(value, atMs);
  }
  return accepted;
}

/** Checks that no record is delivered after its acknowledgement succeeded. */
function checkDeliveries(members: readonly ShareMember[]) {
  const accepted = acceptedBy(members);
  const given = members.flatMap(({ events }) => events).filter(({ what }) => what === 'given');
  for (const { atMs, value } of given) {
    expect(atMs <= (accepted.get(value) ?? Infinity), `${value} was delivered again after it was accepted`);
  }
  const again = given.filter(({ deliveries }) => deliveries > 1).length;
  expect(again > 0, 'released records were not given again');
  return `${accepted.size} records accepted, each once; ${again} were given a second time before`;
}

async function leaderOf({ bootstrap }: Cluster, partition: number) {
  const described = await kafkaTool('kafka-topics', bootstrap, '--describe', '--topic', topic);
  return Number(capture(new RegExp(`Partition: ${partition}\\s+Leader: (\\d+)`), described));
}

/**
 * Waits until every record is accepted. If the response was lost with the leader, the record is just not redelivered.
 */
async function everythingAccepted(members: readonly ShareMember[], rows: readonly LoadRow[]) {
  const stored = rows.filter(({ error }) => error === undefined).map(({ value }) => value);
  const events = () => members.flatMap((member) => member.events);
  let missing: string[] = [];
  await until('every record to be accepted', settleMs, () => {
    const output = new Set(events().flatMap(({ what, value }) => (what === 'given' ? [] : [value])));
    missing = stored.filter((value) => !output.has(value));
    return missing.length === 0;
  }).catch((error: Error) => {
    const shown = events().filter(({ value }) => value === missing[0]);
    throw withDetails(error, `${missing.length} are not, ${missing[0]} among them: ${JSON.stringify(shown)}`);
  });
}

/** Waits until kafka-share-groups reports no lag. */
async function nothingLeft({ bootstrap }: Cluster) {
  let described = '';
  await until('no lag to be left', settleMs, async () => {
    described = await kafkaTool('kafka-share-groups', bootstrap, '--describe', '--group', group);
    const rows = table(described, 'LAG');
    return rows.length === partitions && rows.every(({ LAG }) => LAG === '0');
  }).catch((error: Error) => {
    throw withDetails(error, described);
  });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000', ...settings] });
  const { bootstrap, data } = cluster;
  const members: ShareMember[] = [];
  let load;
  try {
    await createTopic(bootstrap, topic, { partitions, replicas: 3 });
    const earliest = ['--alter', '--entity-type', 'groups', '--entity-name', group];
    await kafkaTool('kafka-configs', bootstrap, ...earliest, '--add-config', 'share.auto.offset.reset=earliest');
    load = await startLoad({ bootstrap, topic, partitions, rate: 60, directory: data });
    for (let count = 0; count < 3; count += 1) members.push(startShareMember({ bootstrap, topic, group }));
    const isAtWork = ({ events }: ShareMember) => events.some(({ what }) => what === 'accepted');
    await until('three members to share two partitions', settleMs, () => members.every(isAtWork));
    const broker = await leaderOf(cluster, 0);
    await cluster.kill9('broker', broker);
    const killedMs = Date.now();
    const goesOn = ({ events }: ShareMember) =>
      events.some(({ what, atMs }) => what === 'accepted' && atMs > killedMs + 2_000);
    await until('all members to make progress', settleMs, () => members.every(goesOn));
    cluster.restart('broker', broker);
    await everythingAccepted(members, await load.stop());
    await nothingLeft(cluster);
    note(checkDeliveries(members));
    for (const member of members) await member.stop();
  } catch (error) {
    const views = members.map(({ events, output }) => `${events.length} events\n${output}`);
    throw withDetails(error, views.join('\n---\n'));
  } finally {
    load?.kill();
    for (const member of members) member.kill();
    await cluster.stop();
  }
}
