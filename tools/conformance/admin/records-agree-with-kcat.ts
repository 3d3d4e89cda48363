import { spawn } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import type { Record as RecordMessage } from '@milena/proto/admin/record';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCallers, adminPackage, grpcurlSecurity, type AdminError } from '../harness/clients/admin-callers.ts';
import type { AdminRequest, AdminCall, SparseJson } from '../harness/clients/admin-messages.ts';
import { metadataOf, produceLines } from '../harness/clients/kcat.ts';
import { milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { grpcurl } from '../harness/prerequisites.ts';
import { expect, run as runProgram, until } from '../harness/process.ts';

export const title = 'RecordService and kcat read what the other wrote, and a tail survives the loss of a leader';
export const needs = ['kcat', 'grpcurl'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const topic = 'orders';
const parent = `topics/${topic}`;
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
type Row = [partition: number, offset: number, timeMs: number, ...Content];
type Content = [key: string | null, value: string | null, headers: (string | null | undefined)[]];
type ListRequest = AdminRequest<'RecordService/ListRecords'>;

/** A line of `kcat -C -J`. */
interface KcatRecord {
  partition: number;
  offset: number;
  ts: number;
  key: string | null;
  payload: string | null;
  headers?: (string | null)[];
}

interface Context {
  cluster: Cluster;
  grpc: string;
  call: AdminCall;
  viaGrpcurl: AdminCall;
}

const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const byPlace = (left: Row, right: Row) => left[0] - right[0] || left[1] - right[1];

function expectSame(what: string, actual: unknown, expected: unknown) {
  const show = (value: unknown) => JSON.stringify(value).slice(0, 1_500);
  expect(isDeepStrictEqual(actual, expected), `${what}:\n${show(actual)}\ninstead of\n${show(expected)}`);
}

/** Reads with kcat, as rows [partition, offset, timestamp, key, value, headers]. */
async function kcatRows({ cluster }: Context, ...args: string[]) {
  const { stdout } = await runProgram('kcat', ['-b', cluster.bootstrap, '-C', '-t', topic, '-e', '-q', '-J', ...args]);
  const records = stdout.split('\n').flatMap((line): KcatRecord[] => (line === '' ? [] : [JSON.parse(line)]));
  return records.map((r): Row => [r.partition, r.offset, r.ts, r.key, r.payload, r.headers ?? []]).sort(byPlace);
}

/** Returns the last columns of a row, which a record has before it is produced: [key, value, headers]. */
function contentOf(record: Pick<SparseJson<RecordMessage>, 'key' | 'value' | 'headers'>): Content {
  const { key = null, value = null, headers = [] } = record;
  return [key, value, headers.flatMap((h) => [h.key, h.value ?? null])];
}

function rowOf(record: SparseJson<RecordMessage>): Row {
  return [record.partitionIndex!, Number(record.offset), Date.parse(record.time!), ...contentOf(record)];
}

async function gatewayRows({ call }: Context, request: ListRequest = {}) {
  const rows: Row[] = [];
  let pageToken = '';
  do {
    const page = await call('RecordService/ListRecords', { parent, pageSize: 170, pageToken, ...request });
    rows.push(...page.records!.map(rowOf));
    pageToken = page.nextPageToken!;
  } while (pageToken !== '');
  return rows;
}

/** Leaves a transaction open until its records are in the log, and then aborts it. */
async function produceAborted(context: Context) {
  const args = ['-b', context.cluster.bootstrap, '-P', '-t', topic, '-p', '0', '-X', 'transactional.id=aborting'];
  const producer = spawn('kcat', args, { stdio: ['pipe', 'ignore', 'ignore'] });
  try {
    producer.stdin.on('error', () => {}).write(`aborted-${'x'.repeat(100)}\n`.repeat(100));
    const request = { parent, filter: { text: 'aborted-' }, isolationLevel: 'ISOLATION_LEVEL_READ_UNCOMMITTED' };
    await until('the records of the open transaction', 60_000, async () => {
      return (await context.call('RecordService/SearchRecords', request)).records!.length > 0;
    });
  } finally {
    producer.kill('SIGKILL');
  }
  // The next producer with the same transactional id aborts the open transaction.
  await runProgram('kcat', args, { input: 'committed\n' });
  await until('the committed record', 60_000, async () => {
    return (await context.call('RecordService/SearchRecords', { parent, filter: { value: 'committed' } })).records!
      .length;
  });
}

async function compareReads(context: Context) {
  const { cluster, call } = context;
  for (const codec of codecs) {
    const lines = range(100).map((index) => `key-${index}:${codec} 주문 ${index} ${'z'.repeat(50)}\n`);
    await produceLines(cluster.bootstrap, topic, lines.join(''), { codec, isKeyed: true });
  }
  await produceAborted(context);
  const time = new Date();
  const headers = [{ key: 'a', value: '1' }, { key: 'a', value: '' }, { key: 'none' }];
  const records = [
    ...range(100).map((index) => ({ key: `key-${index}`, value: 'gateway', headers })),
    { key: 'k' },
    {},
  ];
  const { results } = await context.viaGrpcurl('RecordService/ProduceRecords', { parent, records });
  const all = await kcatRows(context);
  for (const [index, { partitionIndex: partition, offset }] of results!.entries()) {
    const row = all.find((each) => each[0] === partition && each[1] === Number(offset));
    expectSame(`record ${index} as kcat reads it`, row?.slice(3), contentOf(records[index]!));
  }
  const partitionsOf = Map.groupBy(all, (row) => row[3]);
  for (const index of range(100))
    expect(
      new Set(partitionsOf.get(`key-${index}`)?.map(([at]) => at)).size === 1,
      `key-${index} is in two partitions`,
    );
  expectSame('all records', await gatewayRows(context), all);
  const backwards = await gatewayRows(context, { newestFirst: true });
  expectSame('all records, newest first', backwards.toSorted(byPlace), all);
  const variants: [ListRequest, ...string[]][] = [
    [{ isolationLevel: 'ISOLATION_LEVEL_READ_UNCOMMITTED' }, '-X', 'isolation.level=read_uncommitted'],
    [{ start: { newest: 7 } }, '-o', '-7'],
    [{ start: { offset: 33 }, partitionIndexes: [1] }, '-o', '33', '-p', '1'],
    [{ start: { time: time.toISOString() } }, '-o', `s@${time.getTime()}`],
  ];
  for (const [request, ...args] of variants)
    expectSame(`kcat ${args.join(' ')}`, await gatewayRows(context, request), await kcatRows(context, ...args));
  const since = ['consume', topic, '-b', cluster.bootstrap, '--offset', time.toISOString(), '--exit', '-f', '.'];
  const consumed = await runMilena(since);
  expectSame('records that milena consume reads from a time', consumed.stdout.length, records.length);
  const found = await milenaJson('topic', 'search', topic, 'zstd 주문 1', '--admin-server', context.grpc);
  expectSame(
    'milena topic search',
    found.map(rowOf),
    all.filter((row) => row[4]?.startsWith('zstd 주문 1')),
  );
  const bytes = Buffer.from(range(256)).toString('base64');
  await call('TopicService/CreateTopic', { topic: { name: 'topics/binary' } });
  await call('RecordService/ProduceRecords', { parent: 'topics/binary', records: [{ valueBytes: bytes }] });
  const copy = `kcat -b ${cluster.bootstrap} -C -t binary -e -q -f %s | base64 -w0`;
  expectSame('binary data as kcat reads it', (await runProgram('bash', ['-c', copy])).stdout, bytes);
  const listed = await call('RecordService/ListRecords', { parent: 'topics/binary' });
  expectSame('binary data', listed.records![0]!.valueBytes, bytes);
  return all.length;
}

async function checkDeletion(context: Context) {
  const before = await kcatRows(context);
  const command = [
    'topic',
    'delete-records',
    topic,
    '-p',
    '1',
    '--before-offset',
    '50',
    '--admin-server',
    context.grpc,
  ] as const;
  await milenaJson(...command, '--dry-run');
  expectSame('records after a dry run', await gatewayRows(context), before);
  await milenaJson(...command);
  const retained = before.filter(([partition, offset]) => partition !== 1 || offset >= 50);
  expectSame('records after the deletion', await kcatRows(context), retained);
  const internal = { parent: 'topics/__transaction_state' };
  for (const [method, request] of [
    ['ProduceRecords', { records: [{ key: 'k' }] }],
    ['DeleteRecords', { all: true }],
  ] as const) {
    const details = await context.call(`RecordService/${method}`, { ...internal, ...request }).then(
      () => undefined,
      (error: AdminError) => error.details,
    );
    expect(details?.includes('internal topic'), `${method} on an internal topic: ${details}`);
  }
}

async function tailThroughFailover(context: Context) {
  const { cluster } = context;
  const args = [
    ...grpcurlSecurity(),
    '-d',
    JSON.stringify({ parent }),
    context.grpc,
    `${adminPackage}.RecordService/TailRecords`,
  ];
  const tail = spawn(grpcurl(), args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  tail.stdout.on('data', (chunk: Buffer) => (output.stdout += chunk));
  tail.stderr.on('data', (chunk: Buffer) => (output.stderr += chunk));
  const values = () => [...output.stdout.matchAll(/"value": "tail-(\d+)"/g)].map(([, index]) => Number(index));
  const produceTail = (first: number) =>
    produceLines(
      cluster.bootstrap,
      topic,
      range(300)
        .map((index) => `${index}:tail-${first + index}\n`)
        .join(''),
      { isKeyed: true },
    );
  try {
    await until('the first message of the tail', 30_000, () => output.stdout.includes('nextOffsets'));
    await produceTail(0);
    cluster.signal('broker', (await metadataOf(cluster.bootstrap, topic)).topics[0]!.partitions[0]!.leader, 'SIGKILL');
    await produceTail(300);
    await until('600 records in the tail', 60_000, () => values().length >= 600);
    expectSame(
      'tailed records',
      values().sort((left, right) => left - right),
      range(600),
    );
    cluster.signal('gateway', cluster.ids('gateway')[0]!, 'SIGTERM');
    await until('the end of the tail', 30_000, () => output.stderr.includes('Message:'));
    expect(/Unavailable[^]*shutting down/.test(output.stderr), `the tail ended with ${output.stderr}`);
  } finally {
    tail.kill();
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['transaction.state.log.num.partitions=1'];
  const cluster = await startCluster({ controllers: 1, brokers: 3, gateways: 1, set, readyWithinMs: 180_000 });
  try {
    const gateway = cluster.ids('gateway')[0]!;
    const grpc = cluster.listener('gateway', gateway, 'GRPC');
    const http = cluster.listener('gateway', gateway, 'HTTP');
    const call = adminCallers['JSON over HTTP']({ http });
    const context = { cluster, grpc, call, viaGrpcurl: adminCallers.grpcurl({ grpc }) };
    await call('TopicService/CreateTopic', { topic: { name: parent, partitionCount: 3, replicationFactor: 3 } });
    note(`${await compareReads(context)} records agree, in ${codecs.length} codecs`);
    await checkDeletion(context);
    await tailThroughFailover(context);
  } finally {
    await cluster.stop();
  }
}
