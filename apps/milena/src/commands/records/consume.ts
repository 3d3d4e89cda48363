import { CommandFailure } from '@milena/cli-runtime';
import { bootstrapEndpoints, recordClientSecurity, type CommandConfig } from '@milena/cli-runtime/kafka';
import type { Endpoint } from '@milena/model';
import { closeLostConnections } from './close-lost-connections';
import { consumeGroup } from './consume-group';
import { partitionsReader } from './consume-partitions';
import { clientErrorText, recordClientFailure } from './record-client-failure';
import { recordPrinter } from './record-format';
import { createRecordSink, type RecordSink } from './record-sink';
import { parseStartOffset } from './start-offset';
import { withReconnects } from './with-reconnects';

/** Placeholder group id: the client library requires one even if the consumer joins no group. */
const NO_GROUP = 'milena-cli';

export interface ConsumeOptions extends CommandConfig {
  readonly bootstrapServer: string;
  /** Start position: `start`, `end`, `N`, `-N`, `+N` or an ISO 8601 time. */
  readonly offset: string;
  readonly partition: readonly number[];
  readonly group?: string;
  readonly count?: number;
  readonly format: string;
  readonly exit: boolean;
  readonly timeout?: number;
}

/** `milena consume <topic>...`: prints records until a signal, `--count`, `--exit` or `--timeout` stops it. */
export async function consumeRecords(topics: readonly string[], options: ConsumeOptions): Promise<void> {
  const sink = createRecordSink(process.stdout, recordPrinter(options.format), options.count ?? Infinity);
  const stopped = new AbortController();
  const stop = () => stopped.abort();
  process.once('SIGINT', stop).once('SIGTERM', stop);
  let isLate = false;
  const timer = options.timeout === undefined ? undefined : setTimeout(onLate, options.timeout);
  function onLate(): void {
    isLate = true;
    stop();
  }
  try {
    await consume(topics, options, stopped.signal, sink);
  } catch (error) {
    if (!isLate) throw recordClientFailure(subjectOf(topics), error);
    // The timeout keeps its own exit code, but must not hide an error such as a failed last commit.
    process.stderr.write(`milena: ${subjectOf(topics)}: ${clientErrorText(error)}\n`);
  } finally {
    clearTimeout(timer);
    process.off('SIGINT', stop).off('SIGTERM', stop);
  }
  if (isLate) throw new CommandFailure(124, `timed out after ${options.timeout} ms; increase --timeout`);
}

async function consume(
  topics: readonly string[],
  options: ConsumeOptions,
  signal: AbortSignal,
  sink: RecordSink,
): Promise<void> {
  const start = parseStartOffset(options.offset);
  const { group, exit: exitAtEnd } = options;
  const isPlain = 'distance' in start && start.distance === 0;
  if (group !== undefined && (!isPlain || options.partition.length > 0))
    throw new CommandFailure(
      2,
      '--group cannot be combined with --partition, or with an --offset other than start or end',
    );
  const { Consumer } = await import('@platformatic/kafka');
  const createConsumer = (knownBrokers: readonly Endpoint[]) =>
    closeLostConnections(
      new Consumer({
        clientId: NO_GROUP,
        groupId: group ?? NO_GROUP,
        bootstrapBrokers: [...bootstrapEndpoints(options.bootstrapServer), ...knownBrokers],
        ...recordClientSecurity(options),
      }),
    );
  const onReconnect = (error: unknown) =>
    void process.stderr.write(`milena: ${subjectOf(topics)}: ${clientErrorText(error)}; reconnecting\n`);
  await withReconnects(
    { createConsumer, onReconnect, signal },
    group !== undefined && 'distance' in start
      ? (consumer) => consumeGroup({ consumer, topics, start, exitAtEnd, signal }, sink)
      : partitionsReader({ topics, partitions: options.partition, start, exitAtEnd, signal }, sink),
  );
}

function subjectOf(topics: readonly string[]): string {
  return topics.length === 1 ? `topic ${topics[0]}` : `topics ${topics.join(', ')}`;
}
