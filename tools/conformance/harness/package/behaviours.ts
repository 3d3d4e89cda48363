// The behaviours that every client is tested for with milena-kafka (../client-matrix/README.md). Each has a topic with
// one partition and three replicas, and a group of the same name.
import assert from 'node:assert/strict';
import type { Kafka, NewMessage, RequestFault } from '../../../../apps/milena-kafka/src/index.ts';
import type { Action, ActionOptions, ActionResult, GroupProtocol } from '../client-matrix/actions.ts';
import { until } from '../process.ts';

type Fixture = ReturnType<typeof fixtureOf>;

/** Rejects if the client does not behave as it should. */
export type Behaviour = (fixture: Fixture) => Promise<unknown>;

/** Injects a fault. Some resolve to a handle of it, and others to a number or to nothing. */
type InjectFault = (fixture: Fixture) => Promise<Partial<RequestFault> | number | void>;

/** A client to which the fixture passes options that it has completed from `named`. */
interface Client {
  call<Name extends Action>(action: Name, options: object): Promise<ActionResult<Name>>;
}

const patiently = { timeout: '60s' } as const;
const numbered = (count: number) => Array.from({ length: count }, (_, index) => `${index}`);
const same = (found: unknown, wanted: unknown) =>
  assert.ok(JSON.stringify(found) === JSON.stringify(wanted), `found ${JSON.stringify(found).slice(0, 200)}`);
const each = <Value>(table: Record<string, Value>, make: (value: Value) => Behaviour) =>
  Object.fromEntries(Object.entries(table).map(([name, value]) => [name, make(value)]));

/** The options of an action that default to the topic name, for actions where that is not just `topic`. */
const named: Partial<Record<Action, string[]>> = {
  topics: [],
  groups: [],
  member: ['member'],
  leave: ['member'],
  join: ['member', 'group', 'topic'],
  transact: ['id', 'group', 'topic'],
  committed: ['group', 'topic'],
};

/** The fixture of a behaviour. */
export function fixtureOf(kafka: Kafka, client: Client, topic: string) {
  const call = <Name extends Action>(action: Name, options?: Partial<ActionOptions<Name>>) =>
    client.call(action, {
      ...Object.fromEntries((named[action] ?? ['topic']).map((name) => [name, topic])),
      ...options,
    });
  const caughtUp = (members = 1) => kafka.waitForGroup(topic, { lag: 0, members, ...patiently });
  return {
    kafka,
    faults: kafka.faults,
    topic,
    call,
    caughtUp,
    write: (values: string[], options?: Partial<ActionOptions<'write'>>) => call('write', { values, ...options }),
    seed: (values: string[], more?: Pick<NewMessage, 'timestamp'>) =>
      kafka.produce(
        topic,
        values.map((value) => ({ value, ...more })),
      ),
    has: async (values: string[]) =>
      same(
        (await kafka.messages(topic, { until: values.length, ...patiently })).map(({ value }) => value),
        values,
      ),
    reads: async (values: string[], options?: Partial<ActionOptions<'read'>>) =>
      same(await call('read', options), values),
    transact: (values: string[], commit: boolean, offset = 1) => call('transact', { values, commit, offset }),
    leader: async () => (await kafka.offsets(topic))[0]!.leader,
    /**
     * Joins the group, runs `meanwhile`, and leaves after consuming and committing everything. Returns the distinct
     * values.
     */
    async asMember(meanwhile: () => unknown = () => undefined, protocol: GroupProtocol = 'classic') {
      await call('join', { protocol });
      await caughtUp();
      await meanwhile();
      await caughtUp();
      const last = (await kafka.messages(topic)).at(-1)!.value!;
      await until('the last value', 60_000, async () => (await call('member')).values.includes(last));
      const { values } = await call('member');
      await call('leave');
      return [...new Set(values)];
    },
  };
}

const contents = {
  'a record': ['a'],
  'text of any script': ['Příliš žluťoučký 밀레나 🪲'],
  'an empty one': [''],
  '450 KB in one': ['x'.repeat(450_000)],
  '2,000 in order': numbered(2_000),
};
const codecs = { gzip: 'gzip', snappy: 'snappy', lz4: 'lz4', zstd: 'zstd' } as const;

export const behaviours: Record<string, Record<string, Behaviour>> = {
  writes: each(contents, (values) => (the) => the.write(values).then(() => the.has(values))),
  reads: each(contents, (values) => (the) => the.seed(values).then(() => the.reads(values))),
  compresses: each(codecs, (codec) => (the) => the.write(numbered(500), { codec }).then(() => the.has(numbered(500)))),
  'reads what the broker has compressed': each(codecs, (codec) => async (the) => {
    await the.write(['a'], { codec });
    await the.call('setConfig', { key: 'compression.type', value: codec });
    await the.seed(numbered(500));
    await the.reads(['a', ...numbered(500)]);
  }),
  'writes once, though': each<InjectFault>(
    {
      'the leader says it is none': ({ faults, topic }) =>
        faults.error('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic, times: 1 }),
      'replicas are missing': ({ faults, topic }) =>
        faults.error('Produce', 'NOT_ENOUGH_REPLICAS', { topic, times: 2 }),
      'the response is late': ({ faults, topic }) => faults.delay('Produce', 300, { topic, times: 1 }),
      'the response is lost': ({ faults, topic }) => faults.dropResponse('Produce', { topic, times: 1 }),
      'its connections were closed': ({ faults, topic }) => faults.closeConnections({ topic }),
      'the leader has moved': ({ faults, topic }) => faults.moveLeader(topic),
      'the leader is dead': async ({ faults, leader }) => faults.killBroker(await leader()),
      'the leader was restarted': async ({ faults, leader }) => faults.restartBroker(await leader()),
    },
    (befall) => async (the) => {
      await the.write(['a'], { idempotent: true });
      const fault = await befall(the);
      await the.write(['b'], { idempotent: true });
      if (typeof fault === 'object') {
        await fault.hit?.();
        await fault.undo?.();
      }
      await the.has(['a', 'b']);
    },
  ),
  'is rejected': {
    'a record that is too large for its topic': async ({ call, write, kafka, topic }) => {
      await kafka.createTopics({ [`${topic}.small`]: { config: { 'max.message.bytes': 100 } } });
      await assert.rejects(write(['x'.repeat(200)], { topic: `${topic}.small` }));
      same(await kafka.messages(`${topic}.small`), []);
      assert.equal(await call('config', { topic: `${topic}.small`, key: 'max.message.bytes' }), '100');
    },
    'by a non-retriable error': async ({ faults, topic, write, has }) => {
      await faults.error('Produce', 'INVALID_RECORD', { topic, times: 1 });
      await assert.rejects(write(['a']));
      await has([]);
    },
    'more replicas than brokers': ({ call }) =>
      assert.rejects(call('createTopic', { topic: 'four', partitions: 1, replicas: 4 })),
    'a value that a key cannot have': ({ call }) =>
      assert.rejects(call('setConfig', { key: 'retention.ms', value: 'long' })),
  },
  'in a group': {
    ...each<GroupProtocol>(
      { 'reads what comes': 'classic', 'reads what comes, by KIP-848': 'consumer' },
      (protocol) => async (the) => {
        same(await the.asMember(() => the.seed(['a', 'b']), protocol), ['a', 'b']);
      },
    ),
    'commits, and goes on from there': async (the) => {
      await the.asMember(() => the.seed(['a']));
      same(
        [await the.call('committed'), (await the.kafka.offsets(the.topic, { group: the.topic }))[0]!.committed],
        [1, 1],
      );
      same(await the.asMember(() => the.seed(['b'])), ['b']);
    },
    'is listed, and gone when it leaves': async (the) => {
      await the.asMember(() => the.seed(['a']));
      assert.ok((await the.call('groups')).includes(the.topic));
      same((await the.caughtUp(0)).state, 'Empty');
    },
    'shares partitions': async ({ kafka, call, caughtUp, topic }) => {
      await kafka.createTopics({ [`${topic}.four`]: { partitions: 4 } });
      for (const member of 'ab') await call('join', { member, topic: `${topic}.four`, protocol: 'classic' });
      same(
        (await caughtUp(2)).members.map(({ partitions }) => partitions[`${topic}.four`]!.length),
        [2, 2],
      );
      for (const member of 'ab') await call('leave', { member });
    },
    'follows a leader that moves': async (the) => {
      same(await the.asMember(() => the.faults.moveLeader(the.topic).then(() => the.seed(['a']))), ['a']);
    },
    'reads on while the disk is full': async (the) => {
      await the.seed(['a']);
      await using _full = await the.faults.fillDisk();
      same(await the.asMember(), ['a']);
    },
    'retries a rejected fetch': async (the) => {
      await the.seed(['a']);
      const fault = await the.faults.error('Fetch', 'NOT_LEADER_OR_FOLLOWER', { topic: the.topic, times: 1 });
      same(await the.asMember(() => fault.hit()), ['a']);
    },
    'waits for a coordinator': async (the) => {
      const fault = await the.faults.error('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE', {
        group: the.topic,
        times: 1,
      });
      same(await the.asMember(() => the.seed(['a'])), ['a']);
      await fault.hit();
    },
    'comes back when it has expired': async (the) => {
      const expire = () => the.faults.expireMember(the.topic).then(() => the.caughtUp());
      same(await the.asMember(() => expire().then(() => the.seed(['a']))), ['a']);
    },
  },
  'in transactions': {
    commits: (the) => the.transact(['a'], true).then(() => the.has(['a'])),
    'aborts, and goes on': async (the) => {
      for (const value of 'abc') await the.transact([value], value !== 'b');
      await the.has(['a', 'c']);
    },
    ...each({ 'skips what was aborted': true, 'sees it with read_uncommitted': false }, (committed) => async (the) => {
      await the.transact(['a'], false);
      await the.seed(['b']);
      await the.has(['b']);
      await the.reads(committed ? ['b'] : ['a', 'b'], { committed });
    }),
    'commits offsets with them only': async (the) => {
      await the.transact(['a'], true, 5);
      await the.transact(['b'], false, 7);
      same(await the.call('committed'), 5);
    },
  },
  administers: {
    'finds the topics of the test': async ({ call, topic }) => assert.ok((await call('topics')).includes(topic)),
    'creates one': async ({ call, kafka }) => {
      await call('createTopic', { topic: 'made', partitions: 3, replicas: 3 });
      same((await kafka.offsets('made')).map(({ leader }) => leader).sort(), [1, 2, 3]);
    },
    'deletes one': ({ call, kafka, topic }) =>
      call('deleteTopic').then(() => assert.rejects(kafka.offsets(topic), /no topic/)),
    'deletes records': async (the) => {
      await the.seed(['a', 'b']);
      await the.call('deleteRecords', { before: 1 });
      await the.has(['b']);
    },
    'finds records by time': async (the) => {
      const timestamp = Date.now();
      await the.seed(['a'], { timestamp: timestamp - 1 });
      await the.seed(['b'], { timestamp });
      same(await the.call('readSince', { timestamp }), ['b']);
    },
    'sets a retention, which time brings about': async (the) => {
      await the.call('setConfig', { key: 'retention.ms', value: '60000' });
      await the.write(['a']);
      await the.kafka.clock.advance('61s');
      await the.seed(['b']);
      await the.reads(['b']);
    },
  },
};
