// The behaviours that every client is tested for. Each returns the text of its cell in the matrix.
import { setTimeout as delay } from 'node:timers/promises';
import { expect, until } from '../process.ts';
import type { Codec, GroupProtocol } from './actions.ts';
import { Missing, type RunningClient } from './conversation.ts';

const partitions = 3;
const settleMs = 60_000;
const codecs: Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

const numbered = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => `${prefix}-${index}`);

/** The values that the clients have written, by topic. */
export interface WrittenValues {
  written: Map<string, string[]>;
}

/** A behaviour calls `atTheKill` when it is ready for a broker to be killed. */
export interface BrokerFailure {
  brokerIsBack: Promise<void>;
  atTheKill: () => void;
}

/** Checks that `found` has exactly the written values, each once. */
function sameValues(found: readonly string[], wanted: string[], what: string) {
  const missing = wanted.filter((value) => !found.includes(value));
  const strange = found.filter((value) => !wanted.includes(value));
  const summary = `${found.length} of ${wanted.length} read, missing ${missing.slice(0, 3)}, strange ${strange.slice(0, 3)}`;
  expect(found.length === wanted.length && missing.length + strange.length === 0, `${what}: ${summary}`);
}

async function createOwnTopic(client: RunningClient) {
  await client.call('createTopic', { topic: client.name, partitions, replicas: 3 });
  await until('the topic to be listed', settleMs, async () => (await client.call('topics')).includes(client.name));
  return '';
}

/** Writes with each compression and reads all of it back. */
async function compression(client: RunningClient, { written: writtenByTopic }: WrittenValues) {
  const topic = `${client.name}.codecs`;
  await client.call('createTopic', { topic, partitions: 1, replicas: 3 });
  const written: string[] = [];
  const offered = [];
  for (const codec of codecs) {
    const values = numbered(codec, 20);
    try {
      await client.call('write', { topic, values, codec });
    } catch (error) {
      if (error instanceof Missing) continue;
      throw error;
    }
    written.push(...values);
    offered.push(codec);
  }
  writtenByTopic.set(topic, written);
  sameValues(await client.call('read', { topic }), written, 'all codecs');
  return offered.filter((codec) => codec !== 'none').join(', ');
}

/** Reads what all the others have written in every codec. */
async function othersRecords(client: RunningClient, { written }: WrittenValues) {
  const mine = written.get(`${client.name}.codecs`) ?? [];
  const missing = codecs.filter((codec) => !mine.some((value) => value.startsWith(codec)));
  if (missing.length > 0) throw new Missing(`it cannot read ${missing.join(', ')}`);
  for (const [topic, values] of written) sameValues(await client.call('read', { topic }), values, topic);
  return '';
}

/** Two members split a topic, one leaves, and a later member resumes at the committed offsets. */
async function groupOf(client: RunningClient, protocol: GroupProtocol) {
  const topic = `${client.name}.${protocol}`;
  const group = `${client.name}.${protocol}.group`;
  await client.call('createTopic', { topic, partitions, replicas: 3 });
  const join = (member: string) => client.call('join', { member, group, topic, protocol });
  const state = (member: string) => client.call('member', { member });
  await join('first');
  await join('second');
  await until('both members to have partitions', settleMs, async () => {
    const counts = [(await state('first')).partitions, (await state('second')).partitions];
    return Math.min(...counts) > 0 && counts[0]! + counts[1]! === partitions;
  });
  const early = numbered('early', 60);
  await client.call('write', { topic, values: early });
  const haveRead = (values: string[], ...members: string[]) =>
    until(`${members.join(' and ')} to read ${values.length} records`, settleMs, async () => {
      const seen = new Set<string>();
      for (const member of members) for (const value of (await state(member)).values) seen.add(value);
      return values.every((value) => seen.has(value));
    });
  await haveRead(early, 'first', 'second');
  await client.call('leave', { member: 'second' });
  await until(
    'the first to have all partitions',
    settleMs,
    async () => (await state('first')).partitions === partitions,
  );
  await client.call('leave', { member: 'first' });
  const late = numbered('late', 30);
  await client.call('write', { topic, values: late });
  await join('third');
  await haveRead(late, 'third');
  sameValues((await state('third')).values, late, 'after the commit');
  await client.call('leave', { member: 'third' });
  return '';
}

async function offsetsByTime(client: RunningClient) {
  const topic = `${client.name}.times`;
  await client.call('createTopic', { topic, partitions: 1, replicas: 3 });
  await client.call('write', { topic, values: numbered('before', 10) });
  await delay(20);
  const timestamp = Date.now();
  await delay(20);
  const after = numbered('after', 10);
  await client.call('write', { topic, values: after });
  sameValues(await client.call('readSince', { topic, timestamp }), after, 'since then');
  return '';
}

async function idempotence(client: RunningClient) {
  const topic = `${client.name}.idempotent`;
  await client.call('createTopic', { topic, partitions, replicas: 3 });
  const values = numbered('once', 200);
  for (let at = 0; at < values.length; at += 20)
    await client.call('write', { topic, values: values.slice(at, at + 20), idempotent: true });
  sameValues(await client.call('read', { topic }), values, 'idempotent');
  return '';
}

/** One transaction is committed, one aborted, one committed by the same producer again; offsets are part of them. */
async function transactions(client: RunningClient) {
  const topic = `${client.name}.transactions`;
  const group = `${client.name}.transactions.group`;
  await client.call('createTopic', { topic, partitions: 1, replicas: 3 });
  const transact = (prefix: string, commit: boolean, offset: number) =>
    client.call('transact', { id: client.name, topic, values: numbered(prefix, 10), commit, group, offset });
  await transact('first', true, 5);
  await transact('aborted', false, 7);
  const committed = await client.call('committed', { group, topic });
  expect(committed === 5, `committed is offset ${committed}, not 5, after an abort`);
  await transact('second', true, 9);
  const wanted = [...numbered('first', 10), ...numbered('second', 10)];
  // EndTxn returns before the markers are written, in Apache Kafka too.
  const read = await until('the second transaction to be read', settleMs, async () => {
    const values = await client.call('read', { topic, committed: true });
    return values.length >= wanted.length && values;
  });
  sameValues(read, wanted, 'read_committed');
  const all = await client.call('read', { topic });
  expect(all.length === 30, `read_uncommitted gives ${all.length} of 30 records`);
  await until(
    'the last offset to be committed',
    settleMs,
    async () => (await client.call('committed', { group, topic })) === 9,
  );
  return '';
}

/** Admin operations. A client may support only some of them. */
async function administration(client: RunningClient) {
  const topic = `${client.name}.administered`;
  await client.call('createTopic', { topic, partitions: 1, replicas: 3 });
  await client.call('write', { topic, values: numbered('old', 10) });
  const steps = {
    async configs() {
      await client.call('setConfig', { topic, key: 'retention.ms', value: '86400000' });
      await until('the configuration to be seen', settleMs, async () => {
        return (await client.call('config', { topic, key: 'retention.ms' })) === '86400000';
      });
    },
    async groups() {
      const groups = await client.call('groups');
      expect(groups.includes(`${client.name}.classic.group`), `the group is not among ${groups}`);
    },
    async 'delete records'() {
      await client.call('deleteRecords', { topic, before: 4 });
      sameValues(await client.call('read', { topic }), numbered('old', 10).slice(4), 'after deletion');
    },
    async 'delete topic'() {
      await client.call('deleteTopic', { topic });
      await until('the topic to be gone', settleMs, async () => !(await client.call('topics')).includes(topic));
    },
  };
  const absent = [];
  for (const [step, perform] of Object.entries(steps)) {
    try {
      await perform();
    } catch (error) {
      if (!(error instanceof Missing))
        throw new Error(`${step}: ${error instanceof Error ? error.message : error}`, { cause: error });
      absent.push(step);
    }
  }
  return absent.length === 0 ? '' : `without ${absent.join(', ')}`;
}

/** Produces records one by one while a broker is killed and restarted. No acknowledged record is lost or duplicated. */
async function brokerKilled(client: RunningClient, { brokerIsBack, atTheKill }: BrokerFailure) {
  const topic = `${client.name}.killed`;
  await client.call('createTopic', { topic, partitions, replicas: 3 });
  const write = (value: string, idempotent: boolean) => client.call('write', { topic, values: [value], idempotent });
  const idempotent = await write('0', true).then(
    () => true,
    (error) => {
      if (error instanceof Missing) return false;
      throw error;
    },
  );
  const written = idempotent ? ['0'] : [];
  atTheKill();
  let isBack = false;
  void brokerIsBack.then(() => (isBack = true));
  while (!isBack) {
    const value = `${written.length}`;
    await write(value, idempotent);
    written.push(value);
    await delay(20);
  }
  const found = await client.call('read', { topic });
  sameValues(idempotent ? found : [...new Set(found)], written, 'acknowledged records');
  return idempotent ? '' : 'at least once';
}

/** The behaviours in display order, grouped into phases that all clients must finish before the next begins. */
export const behaviours = {
  alone: {
    'create topic': createOwnTopic,
    compression,
    'classic group': (client: RunningClient) => groupOf(client, 'classic'),
    'KIP-848 group': (client: RunningClient) => groupOf(client, 'consumer'),
    'offsets by time': offsetsByTime,
    'idempotent producer': idempotence,
    transactions,
    administration,
  },
  together: { "others' records": othersRecords },
  whileOneDies: { 'broker killed': brokerKilled },
};
