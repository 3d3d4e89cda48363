import type { BrokerContext } from '@milena/broker-server';
import { MalformedInput } from '@milena/bytes';
import { replicaFetchRpc } from '@milena/cluster-protocol';
import type { PartitionLog } from '@milena/log-store';
import { offset, topicPartitionName, type TopicPartition } from '@milena/model';
import type { Channel, Connector, Disk } from '@milena/platform';
import type { Machine } from '../machine';
import { contentOf, intactBatches } from '../read-log';
import { withMethods } from '../with-methods';
import type { World } from '../world';
import type { WatchedBroker } from './acknowledged-records';

/** A segment, also under the names that it has while the cleaner replaces it. */
const SEGMENT = /\.log(\.swap|\.deleted)?$/;

/** The parts of a broker that the checker reads. */
interface WritingBroker extends Pick<WatchedBroker, 'nodeId' | 'host' | 'image' | 'highWatermark'> {
  readonly machine: Pick<Machine, 'disk' | 'filesAt'>;
  replicas(): readonly PartitionLog[];
  replica(topicPartition: TopicPartition): PartitionLog | undefined;
}

/** The brokers of each run. */
const BROKERS = new WeakMap<World, readonly WritingBroker[]>();

/**
 * Checks W1 on a broker with writer threads: the kernel has every record that the broker acknowledges to a producer, counts
 * for its high watermark as a leader, or confirms with a fetch offset. A lost record would show only after a `kill -9` at
 * the right moment, and only if no other replica had it. A former leader may acknowledge what other brokers have written.
 */
export class WrittenFirst {
  /** The offset up to which each log was found in the files, since its last truncation. */
  readonly #found = new WeakMap<PartitionLog, { readonly end: number; readonly truncations: number }>();
  /** The high watermark of each leader at the last check. */
  readonly #led = new WeakMap<PartitionLog, { readonly leaderEpoch: number; readonly highWatermark: number }>();

  constructor(
    private readonly world: World,
    private readonly broker: WritingBroker,
  ) {
    BROKERS.set(world, [...(BROKERS.get(world) ?? []), broker]);
    world.onSend((host) => {
      if (host === broker.host) for (const log of broker.replicas()) this.#checkHighWatermark(log);
    });
  }

  /** Wraps the replica manager to check its responses to Produce requests. */
  watchAppends(replicas: BrokerContext['replicaManager']): BrokerContext['replicaManager'] {
    return withMethods(replicas, {
      append: (request, respond) =>
        replicas.append(request, (outcomes) => {
          for (const { topicPartition, error, baseOffset } of request.acks === 0 ? [] : outcomes) {
            if (error !== 'NONE' || this.#isWrittenBySuccessor(topicPartition, baseOffset)) continue;
            this.#check(this.broker.replica(topicPartition), baseOffset + 1, 'acknowledges');
          }
          respond(outcomes);
        }),
    });
  }

  /** Wraps the connector of an incarnation to check the fetch offsets that it sends to leaders. */
  watchFetches(connector: Connector, isAlive: () => boolean): Connector {
    const watch = (channel: Channel): Channel =>
      withMethods(channel, {
        openStream: (method, handlers) => {
          const stream = channel.openStream(method, handlers);
          if (method !== replicaFetchRpc.method) return stream;
          return withMethods(stream, {
            send: (message) => {
              if (isAlive()) this.#checkFetch(message);
              return stream.send(message);
            },
          });
        },
      });
    return { connect: (endpoint, purpose) => watch(connector.connect(endpoint, purpose)) };
  }

  /** Whether this broker has lost the leadership, and the files of another have its record at `at`. */
  #isWrittenBySuccessor(topicPartition: TopicPartition, at: number): boolean {
    const { broker } = this;
    const own = broker.replica(topicPartition);
    const state = broker.image()?.partition(own?.topicId ?? '', topicPartition.partition);
    if (own === undefined || state?.leader === broker.nodeId) return false;
    return (BROKERS.get(this.world) ?? []).some((other) => {
      const log = other === broker ? undefined : other.replica(topicPartition);
      return log?.epochAt(offset(at)) === own.epochAt(offset(at)) && hasRecord(other.machine.disk, log, at);
    });
  }

  #checkFetch(message: Uint8Array): void {
    const logs = this.broker.replicas();
    for (const { topicId, partition, fetchOffset } of positionsIn(message)) {
      const log = logs.find((each) => each.topicId === topicId && each.topicPartition.partition === partition);
      this.#check(log, fetchOffset, 'confirms to its leader');
    }
  }

  /** A new leader takes over the high watermark that it has learnt as a follower, so only an advance counts. */
  #checkHighWatermark(log: PartitionLog): void {
    const { broker } = this;
    const state = broker.image()?.partition(log.topicId ?? '', log.topicPartition.partition);
    const highWatermark = state?.leader === broker.nodeId ? broker.highWatermark(log.topicPartition) : undefined;
    if (state === undefined || highWatermark === undefined) return;
    const before = this.#led.get(log);
    this.#led.set(log, { leaderEpoch: state.leaderEpoch, highWatermark });
    if (before?.leaderEpoch === state.leaderEpoch && highWatermark > before.highWatermark)
      this.#check(log, highWatermark, 'commits');
  }

  /** Checks the record before `end`. P1 covers the records below the recovery point. */
  #check(log: PartitionLog | undefined, end: number, claim: string): void {
    if (log === undefined || end <= log.recoveryPoint) return;
    const { truncations } = log;
    const found = this.#found.get(log);
    if (found?.truncations === truncations && end <= found.end) return;
    const { machine, host } = this.broker;
    // Without the record in the expected files, it was deleted, or the log was restarted at `end`.
    if (hasRecord(machine.disk, log, end - 1) || !hasRecord(machine.filesAt(log.dir), log, end - 1)) {
      this.#found.set(log, { end, truncations });
      return;
    }
    const text = `${host} ${claim} offset ${end - 1}, which is still in its queue`;
    this.world.report('W1 acknowledged only when written', `${topicPartitionName(log.topicPartition)}: ${text}`);
  }
}

/** The request of a broker that has no broker epoch yet is malformed. The leader rejects it, so it confirms nothing. */
function positionsIn(message: Uint8Array): ReturnType<typeof replicaFetchRpc.decodeRequest>['partitions'] {
  try {
    return replicaFetchRpc.decodeRequest(message).partitions;
  } catch (error) {
    if (error instanceof MalformedInput) return [];
    throw error;
  }
}

function hasRecord(disk: Disk, log: PartitionLog, at: number): boolean {
  const epoch = log.epochAt(offset(at));
  const segments = disk.list(log.dir).filter((name) => SEGMENT.test(name) && parseInt(name, 10) <= at);
  return segments
    .toReversed()
    .some((name) =>
      intactBatches(contentOf(disk, `${log.dir}/${name}`)).some(
        (batch) => batch.baseOffset <= at && at <= batch.lastOffset && batch.partitionLeaderEpoch === epoch,
      ),
    );
}
