import { until } from '../../../process.ts';
import { newGroup } from '../groups.ts';
import { newProducer } from '../producer-ids.ts';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { fetching, newTopic, offsetOf, recordsTo } from '../topics.ts';

/**
 * Errors of a coordinator that is not ready: COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR.
 */
const onItsWay = [14, 15, 16];
/** CONCURRENT_TRANSACTIONS: the previous transaction is still completing. */
const concurrent = 51;
const transactional = 0x10;

/** A transactional producer. Its requests carry its transactional ID, producer ID and epoch. */
class Transactional {
  readonly broker: RecordingKafkaClient;
  readonly id: string;
  /** Undefined before the first `init`. */
  producer: { ProducerID: number; ProducerEpoch: number } | undefined;

  constructor(broker: RecordingKafkaClient, name: string) {
    this.broker = broker;
    this.id = broker.named(name);
  }

  /** Sends InitProducerId with the extra fields `more`, retrying until the previous transaction has completed. */
  async init(title?: string, more?: object) {
    const body = { ...newProducer, TransactionalID: this.id, ...more };
    const response = await until('a producer', 30_000, async () => {
      const { ErrorCode, ...rest } = await this.broker.request('InitProducerID', 4, body);
      return onItsWay.includes(ErrorCode) || ErrorCode === concurrent ? false : { ErrorCode, ...rest };
    });
    if (title !== undefined) this.broker.record(title, response);
    if (response.ErrorCode === 0)
      this.producer = { ProducerID: response.ProducerID, ProducerEpoch: response.ProducerEpoch };
    return response;
  }

  /** Sends a request with the producer's IDs and epoch. */
  compare<Api extends string>(title: string, api: Api, version: number, more: object) {
    return this.#compareWithRetries(title, api, version, { TransactionalID: this.id, ...this.producer, ...more });
  }

  /** Sends a request, retrying on CONCURRENT_TRANSACTIONS. */
  async #compareWithRetries<Api extends string>(title: string, api: Api, version: number, body: object) {
    const response = await until(title, 30_000, async () => {
      const given = await this.broker.request(api, version, body);
      return JSON.stringify(given).includes(`"ErrorCode":${concurrent}`) ? false : given;
    });
    this.broker.record(title, response);
    return response;
  }

  /** Ends the transaction and adopts the producer ID and epoch of the response. */
  async end(title: string, version: number, Commit: boolean) {
    const response = await this.compare(title, 'EndTxn', version, { Commit });
    if (version >= 5 && response.ErrorCode === 0)
      this.producer = { ProducerID: response.ProducerID, ProducerEpoch: response.ProducerEpoch };
    return response;
  }

  produce(title: string, version: number, topic: string, baseSequence: number, value = 'x') {
    const { ProducerID: producerId, ProducerEpoch: producerEpoch } = this.producer!;
    const batch = recordBatch([value], { attributes: transactional, producerId, producerEpoch, baseSequence });
    return this.#compareWithRetries(title, 'Produce', version, { ...recordsTo(topic, batch), TransactionID: this.id });
  }
}

async function coordinator(broker: RecordingKafkaClient) {
  const id = broker.named('transactional');
  const wanted = { CoordinatorType: 1, CoordinatorKeys: [id] };
  await until('a coordinator', 30_000, async () => {
    const [{ ErrorCode }] = (await broker.request('FindCoordinator', 4, wanted)).Coordinators;
    return ErrorCode === 0;
  });
  await broker.compare('coordinator', 'FindCoordinator', 4, wanted);
  await broker.compare('coordinator in version 3', 'FindCoordinator', 3, { CoordinatorType: 1, CoordinatorKey: id });
  await broker.compare('coordinator of nobody', 'FindCoordinator', 4, { CoordinatorType: 1, CoordinatorKeys: [''] });
}

/** InitProducerId for a new producer, for one that fences its predecessor, and for an epoch bump. */
async function producers(broker: RecordingKafkaClient) {
  const first = new Transactional(broker, 'producers');
  await first.init('a producer');
  await first.init('the next producer');
  await first.init('a producer that goes on', first.producer);
  await first.init('a producer that was fenced', { ...first.producer, ProducerEpoch: 0 });
  await first.init('a producer of another id', { ProducerID: 4_000_000, ProducerEpoch: 0 });
  await first.init('an epoch without an id', { ProducerEpoch: 3 });
  await first.init('an id without an epoch', { ProducerID: 3 });
  await first.init('a timeout that is too long', { TransactionTimeoutMillis: 900_001 });
  await first.init('no timeout', { TransactionTimeoutMillis: 0 });
}

const place = (topic: string, ...Partitions: number[]) => ({ Topics: [{ Topic: topic, Partitions }] });

/** Transactions V2 (KIP-890): every transaction has its own epoch, and Produce adds partitions implicitly. */
async function today(broker: RecordingKafkaClient, topic: string) {
  const now = new Transactional(broker, 'today');
  await now.init();
  await now.end('nothing committed', 5, true);
  await now.end('nothing aborted', 5, false);
  await now.produce('written', 12, topic, 0, 'committed');
  await broker.compare('read while it is open', 'ListOffsets', 4, offsetOf(topic, -1, [0], { IsolationLevel: 1 }));
  await broker.compare('uncommitted while it is open', 'ListOffsets', 4, offsetOf(topic, -1));
  const before = now.producer;
  await now.end('committed', 5, true);
  const after = now.producer;
  now.producer = before;
  await now.end('committed again', 5, true);
  now.producer = before;
  await now.end('aborted after it was committed', 5, false);
  await now.produce('written in the epoch before', 12, topic, 1);
  now.producer = after;
  await now.produce('written in the middle of an epoch', 12, topic, 5);
  await now.end('after the gap', 5, false);
  await now.produce('written to be aborted', 12, topic, 0, 'aborted');
  await now.end('aborted', 5, false);
  await now.init('the next one');
}

/** Transactions V1: clients add partitions and groups before they write. */
async function before(broker: RecordingKafkaClient, topic: string) {
  const old = new Transactional(broker, 'before');
  await old.init();
  await old.produce('written without being added', 9, topic, 0);
  await old.compare('added: an unknown topic', 'AddPartitionsToTxn', 3, {
    Topics: [...place(topic, 0).Topics, ...place(broker.named('none'), 0).Topics],
  });
  await old.compare('added: a partition that does not exist', 'AddPartitionsToTxn', 3, place(topic, 0, 99));
  await old.compare('added', 'AddPartitionsToTxn', 3, place(topic, 0));
  await old.compare('added again', 'AddPartitionsToTxn', 0, place(topic, 0));
  await old.produce('written after being added', 9, topic, 0);
  await old.produce('written again', 9, topic, 0);
  await old.end('committed by an older client', 4, true);
  await old.end('committed by it again', 4, true);
  await old.end('aborted by it after it was committed', 4, false);
  await old.produce('written late', 9, topic, 1);
  const wrongProducer = { ProducerID: 4_000_000 };
  await old.compare('added for a wrong producer id', 'AddPartitionsToTxn', 3, { ...place(topic, 0), ...wrongProducer });
  await old.compare('ended for a wrong producer id', 'EndTxn', 4, { Commit: true, ...wrongProducer });
  for (const version of [1, 3]) {
    const epoch = { ProducerEpoch: 7 };
    await old.compare(`added in another epoch, version ${version}`, 'AddPartitionsToTxn', version, {
      ...place(topic, 0),
      ...epoch,
    });
    await old.compare(`ended in another epoch, version ${version}`, 'EndTxn', version, { Commit: true, ...epoch });
  }
  await old.compare('ended without an id', 'EndTxn', 4, { Commit: true, TransactionalID: '' });
}

/** Offsets of a group that are committed in a transaction. */
async function offsets(broker: RecordingKafkaClient, topic: string) {
  const Group = await newGroup(broker, 'transacted');
  const moving = new Transactional(broker, 'offsets');
  await moving.init();
  const at = (Offset: number) => ({
    Group,
    Generation: -1,
    Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset, LeaderEpoch: -1, Metadata: 'm' }] }],
  });
  const fetched = (title: string, RequireStable: boolean) =>
    broker.compare(title, 'OffsetFetch', 7, { Group, RequireStable, Topics: [{ Topic: topic, Partitions: [0] }] });
  await moving.compare('offsets without the group', 'TxnOffsetCommit', 3, at(1));
  await moving.compare('the group', 'AddOffsetsToTxn', 3, { Group });
  await moving.compare('offsets with the group', 'TxnOffsetCommit', 3, at(2));
  await fetched('offsets while it is open', false);
  await fetched('stable offsets while it is open', true);
  await moving.end('offsets committed', 5, true);
  await until('the offsets', 30_000, async () => {
    const { Topics } = await broker.request('OffsetFetch', 7, {
      Group,
      RequireStable: true,
      Topics: [{ Topic: topic, Partitions: [0] }],
    });
    return Topics[0].Partitions[0].Offset === 2;
  });
  await moving.compare('offsets of today', 'TxnOffsetCommit', 5, at(3));
  await moving.end('offsets aborted', 5, false);
  await moving.init('a producer after its offsets');
  await fetched('offsets after all', true);
  await moving.compare('offsets in another epoch', 'TxnOffsetCommit', 3, { ...at(4), ProducerEpoch: 0 });
  await moving.compare('offsets of an unknown generation', 'TxnOffsetCommit', 5, {
    ...at(4),
    Generation: 7,
    MemberID: 'm',
  });
  await moving.compare('a group without a name', 'AddOffsetsToTxn', 3, { Group: '' });
}

/** The admin requests for a hanging transaction. */
async function hanging(broker: RecordingKafkaClient, topic: string) {
  const open = new Transactional(broker, 'hanging');
  await open.init();
  await open.init();
  await open.produce('written and left open', 12, topic, 0);
  const described = (title: string) =>
    broker.compare(title, 'DescribeProducers', 0, { Topics: [{ Topic: topic, Partitions: [0] }] });
  await described('producers with an open transaction');
  const marker = { ...open.producer, Committed: false, CoordinatorEpoch: 0, ...place(topic, 0) };
  const write = (title: string, version: number, more?: object) =>
    broker.compare(title, 'WriteTxnMarkers', version, { Markers: [{ ...marker, ...more }] });
  await write('ended: an unknown topic', 1, place(broker.named('none'), 0));
  await write('ended in the epoch before', 1, { ProducerEpoch: 0 });
  await write('ended by a former coordinator', 1, { CoordinatorEpoch: -1 });
  await write('ended', 1);
  await write('ended again', 1);
  await described('producers after it was ended');
  await open.produce('written after it was ended', 12, topic, 1);
}

export async function sendRequests(broker: RecordingKafkaClient) {
  await coordinator(broker);
  await producers(broker);
  const { topic } = await newTopic(broker, 'transacted');
  await today(broker, topic);
  await before(broker, topic);
  await hanging(broker, topic);
  const read = await broker.request('Fetch', 12, fetching({ Topic: topic }, 0, { IsolationLevel: 1 }));
  for (const each of read.Topics[0].Partitions)
    Object.assign(each, { RecordBatches: Buffer.from(each.RecordBatches!, 'base64').length });
  broker.record('read with what was aborted', read);
  await offsets(broker, topic);
  const plain = new Transactional(broker, 'plain');
  await plain.init();
  const produced = { ...recordsTo(topic, recordBatch(['a'])), TransactionID: plain.id };
  await broker.compare('plain records of a transactional producer', 'Produce', 9, produced);
  await broker.compare('described', 'DescribeTransactions', 0, { TransactionalIDs: [plain.id, 'none', '', 'none'] });
  const ProducerIDFilters = [plain.producer!.ProducerID];
  await broker.compare('listed', 'ListTransactions', 1, { ProducerIDFilters });
  await broker.compare('listed by states', 'ListTransactions', 0, {
    ProducerIDFilters,
    StateFilters: ['Empty', 'Sleeping'],
  });
  await broker.compare('listed by another state', 'ListTransactions', 0, {
    ProducerIDFilters,
    StateFilters: ['Ongoing'],
  });
  await broker.compare('listed by how long they run', 'ListTransactions', 1, {
    ProducerIDFilters,
    DurationFilterMillis: 1,
  });
  for (const TransactionalIDPattern of ['', '.*', 'pl', '[', '(?<!a)b'])
    await broker.compare(`listed by the pattern "${TransactionalIDPattern}"`, 'ListTransactions', 2, {
      ProducerIDFilters,
      TransactionalIDPattern,
    });
}
