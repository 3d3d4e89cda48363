// The clients that run throughout a migration: producer -> `input` -> transactional pipeline -> `output` -> group.
import { shared, startMember, type GroupMember } from '../clients/group-member.ts';
import { readAll } from '../clients/kcat.ts';
import { verifyLoad, startLoad, type LoadRow } from '../clients/load.ts';
import { startPipeline } from '../clients/pipeline.ts';
import { runMilena, type Cluster } from '../cluster.ts';
import { expect, until, type RunOptions } from '../process.ts';
import { startDeniedUser } from './denied-user.ts';

const PARTITIONS = 3;
const RECORDS_PER_SECOND = 50;
const CLIENT = {
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'SCRAM-SHA-512',
  'sasl.username': 'app',
  'sasl.password': 'app-secret',
  'log.connection.close': false,
};
/** librdkafka's default. With a shorter session, a busy machine causes rebalances, which repeat records. */
const CONSUMER = { ...CLIENT, 'session.timeout.ms': 45_000 };
const MEMBER = {
  ...CONSUMER,
  'group.protocol': 'classic',
  'metadata.recovery.strategy': 'none',
  // librdkafka's default. After a coordinator move, each queued commit that fails makes it drop the new coordinator too.
  // With frequent commits, that can go on until the session times out.
  'auto.commit.interval.ms': 5_000,
};

async function createTopicsAndUser({ bootstrap }: Cluster) {
  const command = (words: string, options?: RunOptions) => runMilena([...words.split(' '), '-b', bootstrap], options);
  for (const topic of ['input', 'output'])
    await command(`topic create ${topic} --partitions ${PARTITIONS} --replication-factor 3`);
  await command('user set app --password-stdin', { input: CLIENT['sasl.password'] });
  // A topic without ACLs is open to everyone, so the denied user gets in wherever these ACLs are missing.
  for (const topics of ['input', 'out*']) await command(`acl allow app READ,WRITE topic ${topics}`);
}

/** Measures the longest time in which the members received no record of some partition. */
function watchPauses(members: readonly GroupMember[]) {
  const counted = members.map(() => 0);
  const lastAt = new Map<number, number>();
  let longestMs = 0;
  const timer = setInterval(() => {
    const now = performance.now();
    for (const [index, { records }] of members.entries()) {
      for (const { partition } of records.slice(counted[index])) {
        longestMs = Math.max(longestMs, now - (lastAt.get(partition) ?? now));
        lastAt.set(partition, now);
      }
      counted[index] = records.length;
    }
  }, 20);
  return { longestMs: () => longestMs, kill: () => clearInterval(timer) };
}

/** Throws unless `values` has every acknowledged value exactly once, and no other value. */
function expectExactlyOnce(where: string, values: readonly string[], rows: readonly LoadRow[]) {
  const distinct = new Set(values);
  const lost = rows.filter(({ value }) => !distinct.has(value)).length;
  const duplicated = values.length - distinct.size;
  const unexpected = distinct.size - (rows.length - lost);
  expect(lost + duplicated + unexpected === 0, `${where}: ${JSON.stringify({ lost, duplicated, unexpected })}`);
}

/** Starts the clients, and resolves when records reach the group. `finish()` checks them all and returns the figures. */
export async function startWorkload(cluster: Cluster) {
  await createTopicsAndUser(cluster);
  const addresses = cluster.ids('broker').map((id) => cluster.listener('broker', id, 'SASL_PLAINTEXT'));
  const bootstrap = addresses.join();
  const members = [1, 2].map(() =>
    startMember('librdkafka', { bootstrap, topic: 'output', group: 'readers', set: MEMBER }),
  );
  // With small transactions, the pipeline would fall behind on a busy machine, and that would count as a pause.
  const copying = { input: 'input', output: 'output', records: 10_000 };
  const pipeline = await startPipeline({ bootstrap, ...copying, group: 'pipeline', id: 'pipeline', set: CONSUMER });
  await shared(members, PARTITIONS, 90_000);
  const shape = { topic: 'input', partitions: PARTITIONS, rate: RECORDS_PER_SECOND };
  const load = await startLoad({ bootstrap, ...shape, set: CLIENT, directory: cluster.data });
  const received = () => members.flatMap(({ records }) => records.map(({ value }) => value));
  const describe = () =>
    [
      load.describe(),
      pipeline.describe(),
      `the group has ${received().length} records`,
      ...members.map(({ output }) => output),
    ].join('\n');

  /** Waits until the group has every record that is acknowledged by now, and some more. */
  async function expectProgress(more = PARTITIONS) {
    const count = load.rows().length + more;
    await until(`the group to receive ${count} records`, 90_000, () => received().length >= count);
  }

  await expectProgress();
  const deniedUser = startDeniedUser(addresses, 'input');
  const pauses = watchPauses(members);

  async function finish() {
    await expectProgress();
    const rows = await load.stop();
    const failed = rows.filter(({ error }) => error !== undefined);
    expect(failed.length === 0, `${failed.length} records failed, first: ${JSON.stringify(failed[0])}`);
    verifyLoad(rows, await readAll(cluster.bootstrap, 'input'));
    await expectProgress(0);
    const { committed, restarts } = await pipeline.stop();
    const output = (await readAll(cluster.bootstrap, 'output')).map(([, , value]) => value);
    expectExactlyOnce('the output of the pipeline', output, rows);
    expectExactlyOnce('the consumer group', received(), rows);
    const slowestMs = rows.reduce((most, { sent, done }) => Math.max(most, done - sent), 0);
    return [
      `${rows.length} records: 0 lost, 0 duplicated, 0 failed`,
      `${committed} transactions, ${restarts} restarts of their producer; ${deniedUser.stop()} probes, all denied`,
      `longest pause: ${Math.round(slowestMs)} ms for the producer, ${Math.round(pauses.longestMs())} ms for the group`,
    ].join('\n');
  }

  const kill = () => [load, pipeline, ...members, deniedUser, pauses].forEach((each) => each.kill());
  return { expectProgress, finish, describe, kill };
}
