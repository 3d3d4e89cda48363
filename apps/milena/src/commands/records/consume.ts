import { CommandFailure } from '@milena/cli-runtime';
import { createKafkaClient, valueOrThrow, type CommandClient } from '@milena/cli-runtime/kafka';
import { consumeInGroup, type Assignment } from '@milena/kafka-client';
import { topicPartitionName, type Failure, type TopicPartition } from '@milena/model';
import { pipeProbe } from './output-pipe';
import { reportTime } from '../report-time';
import { partitionCount } from './partition-count';
import { printPartitions } from './print-partitions';
import { recordPrinter, type ConsumedRecord } from './record-format';
import { createRecordSelector, type SelectorOptions } from './record-selector';
import { RecordSink } from './record-sink';
import { parseStartOffset } from './start-offset';

const SESSION_TIMEOUT_MS = 30_000;
/** The time that a blocked reader gets, after a stop, to take the rest of a half-printed record. */
const FINISH_TIMEOUT_MS = 5_000;
/** Errors of a healthy cluster while a leader or a coordinator moves. They are retried without a message. */
const ROUTINE = /COORDINATOR|NOT_LEADER|LEADER_EPOCH|OFFSET_NOT_AVAILABLE|UNSTABLE_OFFSET|UNKNOWN_TOPIC/;
/** A failure that persists is reported again after this time. */
const REPORT_INTERVAL_MS = 30_000;

export interface ConsumeOptions extends SelectorOptions {
  /** Start position: `start`, `end`, `N`, `-N`, `+N` or an ISO 8601 time. */
  readonly offset: string;
  readonly partition: readonly number[];
  readonly group?: string;
  readonly count?: number;
  readonly exit: boolean;
  readonly timeout?: number;
}

/** `milena consume <topic>...`: prints records until a signal, `--count`, `--exit` or `--timeout` stops it. */
export async function consumeRecords(topics: readonly string[], options: ConsumeOptions): Promise<void> {
  const stopped = new AbortController();
  const stop = () => stopped.abort();
  let interruption: NodeJS.Signals | undefined;
  function onSignal(signal: NodeJS.Signals): void {
    if (!stopped.signal.aborted) interruption = signal;
    stop();
  }
  process.once('SIGINT', onSignal).once('SIGTERM', onSignal);
  let isLate = false;
  const timer = options.timeout === undefined ? undefined : setTimeout(onLate, options.timeout);
  function onLate(): void {
    isLate = !stopped.signal.aborted;
    stop();
  }
  try {
    await consume([...new Set(topics)], options, stopped);
  } catch (error) {
    if (!isLate || !(error instanceof CommandFailure)) throw error;
    // The timeout keeps its own exit code, but must not hide an error such as a failed last commit.
    process.stderr.write(`milena: ${error.message}\n`);
  } finally {
    stop();
    clearTimeout(timer);
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
    // A write that a blocked reader has not taken is not committed, and must not keep the process alive.
    if (process.stdout.writableLength > 0) setImmediate(() => process.exit());
  }
  if (isLate) throw new CommandFailure(124, `timed out after ${options.timeout} ms; increase --timeout`);
  // Without --exit and --count, a signal is the regular way to stop.
  if (interruption !== undefined && (options.exit || options.count !== undefined))
    throw new CommandFailure(
      interruption === 'SIGINT' ? 130 : 143,
      `interrupted by ${interruption}; the output is incomplete`,
    );
}

async function consume(topics: readonly string[], options: ConsumeOptions, stopped: AbortController): Promise<void> {
  const { signal } = stopped;
  const { group: groupId, count: countMax = Infinity } = options;
  const start = parseStartOffset(options.offset);
  const isPlain = 'distance' in start && start.distance === 0;
  if (groupId !== undefined && (!isPlain || options.partition.length > 0))
    throw new CommandFailure(
      2,
      '--group cannot be combined with --partition, or with an --offset other than start or end',
    );
  if (start.from === 'time') reportTime('--offset', start.timestampMs);
  const selector = await createRecordSelector(options, process.stdout.isTTY);
  const sink = new RecordSink({
    output: process.stdout,
    pipe: groupId === undefined ? undefined : pipeProbe(process.stdout.fd),
    print: recordPrinter(options.format),
    countMax,
    finishTimeoutMs: FINISH_TIMEOUT_MS,
    onFull: () => stopped.abort(),
  });
  const subject = topics.length === 1 ? `topic ${topics[0]}` : `topics ${topics.join(', ')}`;
  const client = createKafkaClient(options, { retryMs: Infinity, onRetry: retryReporter(subject) });
  try {
    const partitions = await findPartitions(client, topics, options.partition, signal);
    const ends = options.exit ? new Map<string, number>() : undefined;
    const print = async (assignment: Assignment) => {
      const printed = await printPartitions(
        { client, selector, sink, start, ends, isInGroup: groupId !== undefined },
        assignment,
      );
      // Before the last commit, so that the commit includes a record that the reader still takes.
      if (signal.aborted) await sink.finish();
      return printed;
    };
    const printing =
      groupId === undefined
        ? print({ partitions, signal, advance: () => undefined })
        : consumeInGroup(client, { groupId, topics, sessionTimeoutMs: SESSION_TIMEOUT_MS, signal }, print);
    const printed = await printing;
    stopped.abort();
    const cut = await sink.finish();
    valueOrThrow(subject, printed);
    if (cut !== undefined) throw cutRecordFailure(cut);
  } finally {
    client.close();
  }
}

function cutRecordFailure(record: ConsumedRecord): CommandFailure {
  const place = `offset ${record.offset} of ${topicPartitionName(record)}`;
  return new CommandFailure(1, `the output is blocked: the record at ${place} may be incomplete, and is not committed`);
}

/** Connects, and lists the chosen partitions of the topics, or all. Returns none if the signal aborts first. */
async function findPartitions(
  client: CommandClient,
  topics: readonly string[],
  chosen: readonly number[],
  signal: AbortSignal,
): Promise<(TopicPartition & { readonly committed: undefined })[]> {
  const close = () => client.close();
  const partitionsOf = async (topic: string) => {
    const count = await partitionCount(client, topic, chosen);
    const numbers = chosen.length > 0 ? [...new Set(chosen)] : [...Array(count).keys()];
    return numbers.map((partition) => ({ topic, partition, committed: undefined }));
  };
  signal.addEventListener('abort', close);
  try {
    await client.connectToBootstrapServer();
    return (await Promise.all(topics.map(partitionsOf))).flat();
  } catch (error) {
    if (client.closed.aborted) return [];
    throw error;
  } finally {
    signal.removeEventListener('abort', close);
  }
}

/** Creates a function that reports on stderr why the command is waiting. */
function retryReporter(subject: string): (failure: Failure) => void {
  const reported = new Set<string>();
  setInterval(() => reported.clear(), REPORT_INTERVAL_MS).unref();
  return ({ code, message, about }) => {
    if (ROUTINE.test(code) || reported.has(message)) return;
    reported.add(message);
    const action = about?.['broker'] === undefined ? 'retrying' : 'reconnecting';
    process.stderr.write(`milena: ${subject}: ${message.replace(/\.$/, '')}; ${action}\n`);
  };
}
