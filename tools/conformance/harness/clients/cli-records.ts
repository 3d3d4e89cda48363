// Checks of Milena's own Kafka client, through `milena produce` and `milena consume`, that any Kafka cluster must pass.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { milena, runMilena } from '../cluster.ts';
import { expect, until, type RunOptions, type RunResult } from '../process.ts';
import { kafkajsSecurity } from '../secured/client-security.ts';
import { produceLines, readAll } from './kcat.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** The value of `connections.max.reauth.ms` that `checkReauthentication` expects. */
export const SASL_SESSION_MS = 3_000;

/** Runs a command of the CLI against one cluster. */
export type ConnectedCli = (args: readonly string[], input?: RunOptions['input']) => Promise<RunResult>;

/** Returns a function that runs a command of the CLI with these connection options. */
export function cliWith(...connection: string[]): ConnectedCli {
  return (args, input) => runMilena([...args, ...connection], { input });
}

function expectSame(what: string, actual: string, expected: string) {
  expect(actual === expected, `${what}: got\n${actual.slice(0, 1_000)}\ninstead of\n${expected.slice(0, 1_000)}`);
}

const sorted = (lines: string) => lines.split('\n').sort().join('\n');

function kafkajsClient(bootstrap: string) {
  const retry = { retries: 30, maxRetryTime: 1_000 };
  const logLevel = kafkajs.logLevel.NOTHING;
  return new kafkajs.Kafka({ ...kafkajsSecurity(), brokers: bootstrap.split(','), logLevel, retry });
}

/** librdkafka reads what the CLI writes, and the CLI reads what librdkafka writes, with every codec and acks setting. */
async function checkCodecs(bootstrap: string, cli: ConnectedCli) {
  await cli(['topic', 'create', 'codecs', '--partitions', '1']);
  const lines = (codec: string) => Array.from({ length: 100 }, (_, at) => `${at}-${codec.repeat(50)}\n`).join('');
  for (const [at, codec] of CODECS.entries()) {
    await cli(['produce', 'codecs', '-z', codec, '--acks', ['0', '1'][at] ?? 'all'], lines(codec));
    await produceLines(bootstrap, 'codecs', lines(codec), { codec });
  }
  const sent = CODECS.map((codec) => lines(codec).repeat(2)).join('');
  const rows = await readAll(bootstrap, 'codecs');
  expectSame('the records that kcat read', rows.map(([, , value]) => `${value}\n`).join(''), sent);
  expectSame('the records that the CLI read', (await cli(['consume', 'codecs', '--exit'])).stdout, sent);
}

/** Keys go to the partitions of the Java producer. A group resumes where it stopped, in responses that are cut off. */
async function checkKeysAndGroup(bootstrap: string, cli: ConnectedCli) {
  await cli(['topic', 'create', 'keys', '--partitions', '3']);
  const keys = Array.from({ length: 200 }, (_, at) => `${'é'.repeat(at % 5)}${at}`);
  const lines = keys.map((key) => `${key}:${'v'.repeat(10_000)}\n`).join('');
  await cli(['produce', 'keys', '-k', ':'], lines);
  await produceLines(bootstrap, 'keys', lines, { isKeyed: true, batchRecords: 10 });
  const consume = async (...args: string[]) => (await cli(['consume', 'keys', '-f', '%k %p\\n', ...args])).stdout;
  const all = await consume('--exit');
  const places = all.trim().split('\n');
  expect(places.length === 2 * keys.length, `${places.length} records were read`);
  expect(new Set(places).size === keys.length, `the CLI and librdkafka chose different partitions:\n${all}`);
  const inTwoRuns = (await consume('-g', 'keys', '-n', '77')) + (await consume('-g', 'keys', '--exit'));
  expectSame('the records of a group', sorted(inTwoRuns), sorted(all));
}

/** One producer aborts several transactions, and a single Fetch response contains them all. */
async function checkTransactions(bootstrap: string, cli: ConnectedCli) {
  const topic = 'transactions';
  await cli(['topic', 'create', topic, '--partitions', '1']);
  const producer = kafkajsClient(bootstrap).producer({ transactionalId: 'cli-records' });
  const values = [1, 2, 3, 4].flatMap((number) => [`aborted-${number}`, `committed-${number}`]);
  await producer.connect();
  try {
    for (const value of values) {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ key: value, value }] });
      await (value.startsWith('aborted') ? transaction.abort() : transaction.commit());
    }
  } finally {
    await producer.disconnect();
  }
  const expectOutput = async (args: string[], numbers: readonly number[]) => {
    const expected = numbers.map((number) => `committed-${number}\n`).join('');
    expectSame(`milena consume ${args.join(' ')}`, (await cli(['consume', topic, ...args])).stdout, expected);
  };
  // The last marker is written asynchronously, and `--count` waits for it.
  await expectOutput(['--count', '4'], [1, 2, 3, 4]);
  await expectOutput(['--exit', '--offset', '-3'], [2, 3, 4]);
  await expectOutput(['--exit', '--offset', '-5'], [1, 2, 3, 4]);
  await expectOutput(['--exit', '--group', topic], [1, 2, 3, 4]);
  await expectOutput(['--exit', '--group', topic], []);
}

/** Short lines with a header are far larger as records than as input, and must be split into several batches. */
async function checkBatchSize(_bootstrap: string, cli: ConnectedCli) {
  await cli(['topic', 'create', 'small', '--partitions', '1', '--config', 'max.message.bytes=100000']);
  const lines = `${'x'.repeat(99_000)}\n${Array.from({ length: 20_000 }, (_, at) => `${at}\n`).join('')}`;
  await cli(['produce', 'small', '--header', `trace:${'0'.repeat(100)}`], lines);
  expectSame('the records of split batches', (await cli(['consume', 'small', '--exit'])).stdout, lines);
}

/** A member that is interrupted while its output is blocked exits, and has committed what it printed. */
async function checkBlockedOutput(bootstrap: string, cli: ConnectedCli) {
  const topic = 'blocked';
  await cli(['topic', 'create', topic, '--partitions', '1']);
  const lines = Array.from({ length: 6_000 }, (_, at) => `${`${at}`.padStart(100, '0')}\n`).join('');
  await produceLines(bootstrap, topic, lines);
  const member = spawn(process.execPath, [milena, 'consume', topic, '-g', topic, '-b', bootstrap], {
    timeout: 60_000,
    killSignal: 'SIGKILL',
  });
  // The listener stays, because Node.js discards the unread output of a process that exits without one.
  await new Promise((resolve) => member.stdout.on('readable', resolve));
  // Lets the pipe fill up. The check also holds if it has not.
  await delay(1_000);
  member.kill('SIGINT');
  const [code]: unknown[] = await once(member, 'exit');
  expect(code === 0, `the interrupted member exited with ${code}`);
  const printed = await text(member.stdout);
  const rest = (await cli(['consume', topic, '-g', topic, '--exit'])).stdout;
  expect(printed !== '' && rest !== '', `the members printed ${printed.length} and ${rest.length} bytes`);
  expectSame('the records of both members', printed + rest, lines);
}

/** A record that is larger than the pipe is finished if the reader resumes after the stop, and otherwise not committed. */
async function checkBlockedLargeRecord(bootstrap: string, cli: ConnectedCli) {
  const topic = 'blocked-large';
  await cli(['topic', 'create', topic, '--partitions', '1']);
  const [first, second] = ['a', 'b'].map((letter) => `${letter.repeat(900_000)}\n`);
  await cli(['produce', topic], first! + second!);
  async function interruptedMember() {
    const options = { timeout: 60_000, killSignal: 'SIGKILL' as const };
    const member = spawn(process.execPath, [milena, 'consume', topic, '-g', topic, '-b', bootstrap], options);
    const exit = once(member, 'exit');
    await new Promise((resolve) => member.stdout.on('readable', resolve));
    member.kill('SIGINT');
    return { stdout: member.stdout, stderr: text(member.stderr), code: exit.then(([code]: unknown[]) => code) };
  }
  const blocked = await interruptedMember();
  expect((await blocked.code) === 1, `the blocked member exited with ${await blocked.code}`);
  expect(/offset 0 .* may be incomplete/.test(await blocked.stderr), `it reported: ${await blocked.stderr}`);
  blocked.stdout.destroy();
  const resumed = await interruptedMember();
  // Long enough for a member that does not wait for its reader to exit.
  await delay(1_000);
  expectSame('the output of the resumed member', await text(resumed.stdout), first!);
  expect((await resumed.code) === 0, `the resumed member exited with ${await resumed.code}`);
  expectSame('the rest of the records', (await cli(['consume', topic, '-g', topic, '--exit'])).stdout, second!);
}

/** A committed offset beyond the log end, as after a truncation, is reset also with `--exit`. */
async function checkOffsetBeyondEnd(bootstrap: string, cli: ConnectedCli) {
  const topic = 'beyond';
  await cli(['topic', 'create', topic, '--partitions', '1']);
  await cli(['produce', topic], 'a\nb\n');
  const admin = kafkajsClient(bootstrap).admin();
  await admin.connect();
  const partitions = [{ partition: 0, offset: '1000' }];
  await admin.setOffsets({ groupId: topic, topic, partitions }).finally(() => admin.disconnect());
  expectSame('the records after a reset', (await cli(['consume', topic, '-g', topic, '--exit'])).stdout, 'a\nb\n');
}

/** Runs the checks of records. kcat, kafkajs and the CLI take their credentials from the environment. */
export async function checkRecords(bootstrap: string) {
  const cli = cliWith('-b', bootstrap);
  await until('a live broker', 60_000, async () => (await cli(['broker', 'list', '-o', 'ndjson'])).stdout !== '');
  const checks = [
    checkCodecs,
    checkKeysAndGroup,
    checkTransactions,
    checkBatchSize,
    checkBlockedOutput,
    checkBlockedLargeRecord,
    checkOffsetBeyondEnd,
  ];
  for (const check of checks) await check(bootstrap, cli);
}

/** A consumer outlives its SASL session. Without re-authentication it would lose its connections, and report that. */
export async function checkReauthentication(cli: ConnectedCli, topic: string) {
  await cli(['topic', 'create', topic, '--partitions', '1']);
  const slowly = async (stdin: Writable) => {
    stdin.write('before\n');
    await delay(2 * SASL_SESSION_MS);
    stdin.end('after\n');
  };
  const [read] = await Promise.all([cli(['consume', topic, '-n', '2']), cli(['produce', topic], slowly)]);
  expectSame('the output across SASL sessions', read.stdout + read.stderr, 'before\nafter\n');
}
