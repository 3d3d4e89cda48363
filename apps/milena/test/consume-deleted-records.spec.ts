import { Readable, Writable } from 'node:stream';
import { createKafkaClient, withCluster } from '@milena/cli-runtime/kafka';
import { deleteRecords } from '@milena/kafka-protocol';
import { endpointText } from '@milena/model';
import { printPartitions } from '../src/commands/records/print-partitions';
import { produceLines } from '../src/commands/records/produce';
import { createRecordSelector } from '../src/commands/records/record-selector';
import { RecordSink } from '../src/commands/records/record-sink';
import { createTopic } from '../src/commands/topic/topic-commands';
import { capturing, commandOutcome } from './command-outcome';
import { InProcessCluster } from './in-process-cluster';

jest.setTimeout(60_000);

const cluster = new InProcessCluster({});
afterAll(() => cluster.stop());

it('continues without a group at the log start when DeleteRecords overtakes it', async () => {
  await cluster.startController();
  const options = { bootstrapServer: endpointText(await cluster.startBroker(1, 'PLAINTEXT')), output: 'json' as const };
  await commandOutcome(() => createTopic('orders', { ...options, partitions: 1, config: [] }));
  // A Fetch response holds only one or two of these records.
  const lines = Readable.from(Array.from({ length: 8 }, () => Buffer.from(`${'x'.repeat(900_000)}\n`)));
  await commandOutcome(() =>
    produceLines('orders', { ...options, header: [], acks: 'all', compression: 'none' }, lines),
  );
  const deletion = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 6 }] }], timeoutMs: 30_000 };
  const printed: string[] = [];
  const output = new Writable({
    write(chunk: Buffer, _encoding, done) {
      printed.push(chunk.toString());
      void withCluster(options, ({ any }) => any.request(deleteRecords, deletion)).then(() => done(), done);
    },
  });
  const print = ({ offset }: { readonly offset: number }) => Buffer.from(`${offset}`);
  const sink = new RecordSink({
    output,
    pipe: undefined,
    print,
    countMax: Infinity,
    finishTimeoutMs: 0,
    onFull: () => undefined,
  });
  const selector = await createRecordSelector({ ...options, format: '%o' }, false);
  const client = createKafkaClient(options);
  const partitions = [{ topic: 'orders', partition: 0, committed: undefined }];
  const { result, text } = await capturing(process.stderr, () =>
    printPartitions(
      { client, selector, sink, start: { from: 'start', distance: 0 }, isInGroup: false, ends: new Map() },
      { partitions, signal: client.closed, advance: () => undefined },
    ),
  ).finally(() => client.close());
  expect(result).toMatchObject({ ok: true });
  expect(printed.join('')).toMatch(/^01?67$/);
  expect(text).toContain('is not in the log of orders-0');
});
