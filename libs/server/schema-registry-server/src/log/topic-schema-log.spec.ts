import { FakeCluster } from '@milena/kafka-client/testing';
import {
  createTopics,
  describeConfigs,
  fetch,
  incrementalAlterConfigs,
  listOffsets,
  metadata,
  produce,
} from '@milena/kafka-protocol';
import { errorCode, offset, timestampMs, uuidFromBytes, type ErrorName } from '@milena/model';
import { noMeter, silentLogger } from '@milena/platform';
import { decodeRecords, encodeBatch } from '@milena/record-batch';
import type { SchemaLogRecord } from './schema-log';
import { TopicSchemaLog, type TopicSchemaLogOptions } from './topic-schema-log';

const TOPIC = '_schemas';
const PROTECTED = 'schema.registry.topic.protected';
const idOf = (byte: number) => uuidFromBytes(Buffer.alloc(16, byte));
const record = (key: string, value: string | null = 'v'): SchemaLogRecord => ({
  key: Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
});

/** Three scripted brokers with the schemas topic. A batch has one record, and a Fetch response one batch. */
class Brokers extends FakeCluster {
  exists = true;
  topicId = idOf(1);
  partitionCount = 1;
  configs: Record<string, string> = { 'cleanup.policy': 'compact', 'unclean.leader.election.enable': 'false' };
  replicationFactor: number | undefined;
  /** The records by offset; undefined where compaction has removed one. */
  records: (SchemaLogRecord | undefined)[] = [];
  leader = { leaderId: 1, leaderEpoch: 0 };
  /** A broker that still considers itself the leader of epoch 0, with a log that ends at `end`. */
  deposed: { id: number; end: number } | undefined;
  divergingEpoch: { epoch: number; endOffset: number } | null = null;
  produceError: ErrorName | undefined;
  listOffsetsError: ErrorName = 'NONE';
  alterError: ErrorName = 'NONE';
  afterFetch = (): void => undefined;

  constructor() {
    super();
    this.on(metadata, (_, broker) => this.#metadata(broker));
    this.on(createTopics, ({ topics: [topic] }) => {
      this.exists = true;
      this.replicationFactor = topic!.replicationFactor;
      this.configs = Object.fromEntries(topic!.configs.map(({ name, value }) => [name, value!]));
      return { topics: [{ name: TOPIC, errorCode: 0, errorMessage: null }] };
    });
    this.on(describeConfigs, () => {
      const flags = { readOnly: false, isSensitive: false };
      const configs = Object.entries(this.configs).map(([name, value]) => ({ name, value, ...flags }));
      return { throttleTimeMs: 0, results: [{ errorCode: 0, resourceType: 2, resourceName: TOPIC, configs }] };
    });
    this.on(incrementalAlterConfigs, ({ resources }) => {
      if (this.alterError === 'NONE') for (const { name, value } of resources[0]!.configs) this.configs[name] = value!;
      const result = { errorCode: errorCode(this.alterError), errorMessage: null };
      return { throttleTimeMs: 0, responses: [{ ...result, resourceType: 2, resourceName: TOPIC }] };
    });
    this.on(listOffsets, ({ topics }, broker) => {
      const found = topics[0]!.partitions[0]!.timestamp === -1 ? this.#end(broker) : 0;
      const partitions = [{ partitionIndex: 0, errorCode: errorCode(this.listOffsetsError), offset: found }];
      return { topics: [{ name: TOPIC, partitions }] };
    });
    this.on(fetch, ({ topics: [topic] }, broker) => {
      const part = this.#fetch(topic!.partitions[0]!.fetchOffset, this.#end(broker));
      const error = errorCode(this.exists && topic!.topicId === this.topicId ? 'NONE' : 'UNKNOWN_TOPIC_ID');
      this.afterFetch();
      return { responses: [{ topicId: this.topicId, partitions: [{ ...part, errorCode: error }] }] };
    });
    this.on(produce, ({ topicData }) => {
      const { expectedOffset, records } = topicData[0]!.partitionData[0]!;
      const error = this.produceError ?? (expectedOffset === this.records.length ? 'NONE' : 'INVALID_UPDATE_VERSION');
      if (error === 'NONE') this.records.push(...decodeRecords(records!));
      return { responses: [{ partitionResponses: [{ index: 0, errorCode: errorCode(error), baseOffset: 0 }] }] };
    });
  }

  #metadata(broker: number) {
    const leader = broker === this.deposed?.id ? { leaderId: broker, leaderEpoch: 0 } : this.leader;
    const partitions = Array.from({ length: this.exists ? this.partitionCount : 0 }, (_, partitionIndex) => {
      return { errorCode: 0, partitionIndex, ...leader, replicaNodes: [1, 2, 3], isrNodes: [] };
    });
    const error = errorCode(this.exists ? 'NONE' : 'UNKNOWN_TOPIC_OR_PARTITION');
    const brokers = [1, 2, 3].map((nodeId) => ({ nodeId, host: 'broker', port: nodeId }));
    return { brokers, topics: [{ errorCode: error, name: TOPIC, topicId: this.topicId, partitions }] };
  }

  #end(broker: number): number {
    return broker === this.deposed?.id ? this.deposed.end : this.records.length;
  }

  #fetch(from: number, end: number) {
    const at = this.records.findIndex((each, index) => each !== undefined && index >= from && index < end);
    const batch = { baseOffset: offset(Math.max(0, at)), partitionLeaderEpoch: 0, timestamp: timestampMs(1) };
    const records = at < 0 ? null : encodeBatch({ ...batch, records: [this.records[at]!] });
    return { partitionIndex: 0, highWatermark: end, divergingEpoch: this.divergingEpoch, records };
  }

  /** Starts a log whose state is the set of keys that have a value. */
  open(options: Partial<TopicSchemaLogOptions> = {}) {
    const defaults = { topic: TOPIC, replicationFactor: undefined, registeredBrokers: () => 3, timeoutMs: 2_000 };
    const log = new TopicSchemaLog<Set<string>>(
      { client: this.client(), logger: silentLogger, meter: noMeter, ...defaults, ...options },
      {
        createState: () => new Set(),
        apply: (keys, { key, value }) => void (value === null ? keys.delete(`${key}`) : keys.add(`${key}`)),
      },
    );
    return {
      log,
      append: (key: string, at: number) => this.time.resolve(log.append([record(key)], at), 60_000),
      /** The keys after `catchUp`, or its error message. */
      keys: async () => {
        const view = await this.time.resolve(log.catchUp(), 60_000);
        return view.ok ? [...view.value.state] : view.error.message;
      },
    };
  }
}

async function following(...keys: readonly string[]) {
  const brokers = new Brokers();
  brokers.records = keys.map((key) => record(key));
  const opened = brokers.open();
  expect(await opened.keys()).toEqual(keys);
  return { brokers, ...opened };
}

describe('TopicSchemaLog', () => {
  it.each([
    [undefined, 5, 3, '2'],
    [undefined, 2, 2, '1'],
    [3, 1, 3, '2'],
  ])('creates a missing topic: configured factor %s, %i brokers', async (configured, count, factor, minIsr) => {
    const brokers = new Brokers();
    brokers.exists = false;
    const { keys, append } = brokers.open({ replicationFactor: configured, registeredBrokers: () => count });
    expect(await keys()).toEqual([]);
    expect(await append('a', 0)).toEqual({ ok: true, value: 'appended' });
    expect([brokers.replicationFactor, brokers.configs['min.insync.replicas']]).toEqual([factor, minIsr]);
  });

  it.each<[string, (brokers: Brokers) => unknown]>([
    ['it has 3 partitions', (brokers) => (brokers.partitionCount = 3)],
    ['cleanup.policy=compact,delete', ({ configs }) => (configs['cleanup.policy'] = 'compact,delete')],
    ['unclean.leader.election.enable=true', ({ configs }) => (configs['unclean.leader.election.enable'] = 'true')],
  ])('reads but does not write if %s', async (reason, spoil) => {
    const brokers = new Brokers();
    brokers.records = [record('a')];
    spoil(brokers);
    const { keys, append, log } = brokers.open();
    expect(await keys()).toEqual(['a']);
    const error = { code: 'INVALID_CONFIG', message: expect.stringContaining(reason) };
    expect(await append('b', 1)).toEqual({ ok: false, error });
    expect(log.problem).toEqual(error);
    expect(brokers.records).toHaveLength(1);
  });

  it('protects a topic that it takes over as soon as it may, and writes meanwhile', async () => {
    const brokers = new Brokers();
    brokers.alterError = 'TOPIC_AUTHORIZATION_FAILED';
    const { keys, append } = brokers.open();
    await keys();
    expect(await append('a', 0)).toEqual({ ok: true, value: 'appended' });
    brokers.alterError = 'NONE';
    await brokers.time.advance(11_000);
    expect(brokers.configs[PROTECTED]).toBe('true');
  });

  it('reports that it may not protect the topic, until an operator has set the config', async () => {
    const brokers = new Brokers();
    brokers.alterError = 'TOPIC_AUTHORIZATION_FAILED';
    const { log } = brokers.open();
    await brokers.time.advance(11_000);
    expect(log.isProtectionDenied).toBe(true);
    brokers.configs[PROTECTED] = 'true';
    await brokers.time.advance(11_000);
    expect(log.isProtectionDenied).toBe(false);
  });

  it('does not protect a topic again whose protection an operator has turned off', async () => {
    const { brokers } = await following('a');
    await brokers.time.advance(100);
    expect(brokers.configs[PROTECTED]).toBe('true');
    brokers.configs[PROTECTED] = 'false';
    await brokers.time.advance(11_000);
    expect(brokers.configs[PROTECTED]).toBe('false');
  });

  it('has its own batch after an append, and the batch of the other writer after a conflict', async () => {
    const { brokers, append, log } = await following('a');
    expect(await append('b', 1)).toEqual({ ok: true, value: 'appended' });
    expect(log.view).toEqual({ state: new Set(['a', 'b']), endOffset: 2 });
    brokers.records.push(record('other'));
    expect(await append('c', 2)).toEqual({ ok: true, value: 'conflict' });
    expect(log.view).toEqual({ state: new Set(['a', 'b', 'other']), endOffset: 3 });
  });

  it.each<[ErrorName, object]>([
    ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', { value: 'unknown' }],
    ['NOT_LEADER_OR_FOLLOWER', { value: 'unknown' }],
    ['UNKNOWN_SERVER_ERROR', { value: 'unknown' }],
    ['MESSAGE_TOO_LARGE', { error: { code: 'MESSAGE_TOO_LARGE' } }],
    ['INVALID_REQUIRED_ACKS', { error: { code: 'UNSUPPORTED_VERSION' } }],
  ])('classifies %s', async (error, outcome) => {
    const { brokers, append } = await following();
    brokers.produceError = error;
    expect(await append('a', 0)).toMatchObject(outcome);
  });

  it('shares requests between concurrent calls of catchUp, but not a request that was sent before the call', async () => {
    const { brokers, log } = await following();
    brokers.requests.length = 0;
    const first = log.catchUp();
    await brokers.time.runUntil(() => brokers.requests.includes('ListOffsets'), 1_000);
    brokers.records.push(...['a', 'b', 'c', 'd'].map((key) => record(key)));
    const [, ...later] = await brokers.time.resolve(
      Promise.all([first, ...Array.from({ length: 100 }, () => log.catchUp())]),
    );
    expect(new Set(later.map((view) => view.ok && view.value.endOffset))).toEqual(new Set([4]));
    expect(brokers.requests.filter((name) => name === 'ListOffsets')).toHaveLength(2);
  });

  it('leaves a deposed leader that still responds', async () => {
    const { brokers, keys } = await following('a');
    brokers.deposed = { id: 1, end: 1 };
    brokers.leader = { leaderId: 2, leaderEpoch: 1 };
    brokers.records.push(record('b'));
    expect(await keys()).toEqual(['a', 'b']);
  });

  it('catches up with one replica hung, but not with two', async () => {
    const { brokers, keys } = await following('a');
    brokers.hung.add(3);
    expect(await keys()).toEqual(['a']);
    brokers.hung.add(2);
    expect(await keys()).toContain("Cannot read topic '_schemas' to its end");
  });

  it('waits until the high watermark of a new leader is current', async () => {
    const { brokers, keys } = await following('a');
    brokers.listOffsetsError = 'OFFSET_NOT_AVAILABLE';
    expect(await keys()).toContain("Cannot read topic '_schemas' to its end");
  });

  it('forgets a key whose tombstone was removed before the log read it', async () => {
    const { brokers, keys } = await following('a', 'b');
    brokers.records = [undefined, record('b'), undefined, record('c')];
    expect(await keys()).toEqual(['b', 'c']);
  });

  it('forgets a key whose tombstone was removed during the first load', async () => {
    const brokers = new Brokers();
    brokers.records = [record('a'), record('b'), record('a', null), record('c')];
    brokers.afterFetch = () => (brokers.records = [undefined, record('b'), undefined, record('c')]);
    expect(await brokers.open().keys()).toEqual(['b', 'c']);
  });

  it('reads the log again if a new leader lacks an epoch that compaction has emptied', async () => {
    const { brokers, keys } = await following('a');
    brokers.records = [undefined, record('b')];
    brokers.divergingEpoch = { epoch: -1, endOffset: 1 };
    expect(await keys()).toEqual(['b']);
  });

  it.each<[string, (brokers: Brokers) => unknown]>([
    ['was deleted.', (brokers) => (brokers.exists = false)],
    ['was deleted and created again', (brokers) => (brokers.topicId = idOf(2))],
    ['was truncated from offset 2 to 1', (brokers) => (brokers.divergingEpoch = { epoch: 0, endOffset: 1 })],
  ])('keeps its state and stops writing if the topic %s', async (event, lose) => {
    const { brokers, keys, append, log } = await following('a', 'b');
    // The other log ends at the same offset, so the condition of the append would hold.
    brokers.records = [record('x'), record('y')];
    lose(brokers);
    await brokers.time.advance(1_000);
    expect(await keys()).toContain(event);
    expect(await append('c', 2)).toEqual({ ok: true, value: 'conflict' });
    expect(log.view).toEqual({ state: new Set(['a', 'b']), endOffset: 2 });
    expect(brokers.records).toHaveLength(2);
    expect(brokers.requests).not.toContain('CreateTopics');
  });

  it('reads the topic that has replaced one without records, as a mirror link does', async () => {
    const { brokers, log } = await following();
    brokers.records = [record('x'), record('y')];
    brokers.topicId = idOf(2);
    await brokers.time.advance(1_000);
    expect(log.view).toEqual({ state: new Set(['x', 'y']), endOffset: 2 });
    expect(log.problem).toBeUndefined();
  });
});
