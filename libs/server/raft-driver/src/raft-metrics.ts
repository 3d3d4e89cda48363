import { NO_NODE, NO_OFFSET, type Offset } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { Leadership, RoleName, Appended } from '@milena/raft';
import { RecentValues } from './delivery/recent-values';

/** Maximum number of uncommitted appends tracked for commit latency. Further ones are not measured. */
const TIMED_MAX = 10_000;
const PREFIX = 'kafka_server_raftmetrics';
const ELECTING: ReadonlySet<RoleName> = new Set(['prospective', 'candidate']);

/** The state that RaftMetrics reads. */
export interface RaftMetricsSource {
  /** Whether this node is an observer, which Kafka reports as a state of its own. */
  readonly isObserver: boolean;
  leadership(): Leadership;
  highWatermark(): Offset | undefined;
  logEndOffset(): Offset;
  logEndEpoch(): number;
  /** The id of the node that this node voted for in the current epoch, or NO_NODE. */
  votedId(): number;
  voterCount(): number;
  stalledDiskResignations(): number;
  /** See DiskQueue.waitedMs. */
  oldestWriteAgeMs(): number;
  /** See LeaderInfo.foreignQuorum. */
  hasForeignQuorum(): boolean;
  isAheadOfRecovery(): boolean;
}

/** Kafka's raft-metrics (KIP-595) for the metadata quorum. A value of -1 means unknown. */
export class RaftMetrics {
  readonly #appended: RecentValues;
  readonly #fetched: RecentValues;
  readonly #commitLatency: RecentValues;
  readonly #electionLatency: RecentValues;
  #uncommitted: { readonly lastOffset: Offset; readonly atMs: number }[] = [];
  #electingSinceMs: number | undefined;

  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'meter'>,
    private readonly source: RaftMetricsSource,
  ) {
    const { clock } = platform;
    this.#appended = new RecentValues(clock);
    this.#fetched = new RecentValues(clock);
    this.#commitLatency = new RecentValues(clock);
    this.#electionLatency = new RecentValues(clock);
    this.#registerState();
    this.#registerRates();
    platform.meter.gauge(
      'milena_quorum_foreign',
      '1 while this node reaches only controllers of another cluster or with another metadata log, else 0.',
      () => (source.hasForeignQuorum() ? 1 : 0),
    );
    platform.meter.gauge(
      'milena_quorum_oldest_write_age_seconds',
      "Time for which the oldest queued write of this node's metadata log has waited.",
      () => source.oldestWriteAgeMs() / 1000,
    );
    if (source.isObserver) return;
    platform.meter.total(
      'milena_quorum_stalled_disk_resignations_total',
      'Times that this node resigned as the quorum leader because the disk of its metadata log had stalled.',
      () => source.stalledDiskResignations(),
    );
  }

  /** Records a batch that this node appended as leader. */
  appended({ baseOffset, lastOffset }: Appended): void {
    this.#appended.record(0, lastOffset - baseOffset + 1);
    if (this.#uncommitted.length >= TIMED_MAX) return;
    this.#uncommitted.push({ lastOffset, atMs: this.platform.clock.monotonicMs() });
  }

  /** Records the number of records fetched from the leader. */
  fetched(count: number): void {
    if (count > 0) this.#fetched.record(0, count);
  }

  /** Records the commit latency of the appends below the new high watermark. */
  committed(highWatermark: Offset): void {
    const nowMs = this.platform.clock.monotonicMs();
    let done = 0;
    for (const { lastOffset, atMs } of this.#uncommitted) {
      if (lastOffset >= highWatermark) break;
      this.#commitLatency.record(nowMs - atMs);
      done += 1;
    }
    if (done > 0) this.#uncommitted.splice(0, done);
  }

  /** Records a change of role or leader. */
  entered({ role, leaderId }: Leadership): void {
    if (role !== 'leader') this.#uncommitted = [];
    const nowMs = this.platform.clock.monotonicMs();
    if (ELECTING.has(role)) this.#electingSinceMs ??= nowMs;
    else if (this.#electingSinceMs !== undefined && leaderId !== undefined) {
      this.#electionLatency.record(nowMs - this.#electingSinceMs);
      this.#electingSinceMs = undefined;
    }
  }

  #registerState(): void {
    const { isObserver, leadership, highWatermark, logEndOffset, logEndEpoch, votedId, voterCount } = this.source;
    const gauge = (name: string, help: string, read: () => number): void =>
      this.platform.meter.gauge(`${PREFIX}_${name}`, help, read);
    gauge('current_epoch', 'Epoch of the metadata quorum.', () => leadership().epoch);
    gauge('current_leader', 'Node id of the quorum leader.', () => leadership().leaderId ?? NO_NODE);
    gauge('current_vote', 'Node id this node voted for in the current epoch.', votedId);
    gauge('high_watermark', 'High watermark of the metadata log.', () => highWatermark() ?? NO_OFFSET);
    gauge('log_end_offset', 'Log end offset of the metadata log.', logEndOffset);
    gauge('log_end_epoch', 'Epoch of the last record of the metadata log.', logEndEpoch);
    gauge('number_of_voters', 'Number of voters in the metadata quorum.', voterCount);
    this.platform.meter.gauge(
      'milena_metadata_ahead_of_quorum',
      '1 if this node gets no metadata updates because it has newer metadata than the recovered quorum, else 0.',
      () => (this.source.isAheadOfRecovery() ? 1 : 0),
    );
    this.platform.meter.gauge(
      `${PREFIX}_current_state`,
      'Raft state of this node, in the label current_state. The value is always 1.',
      () => {
        const { role } = leadership();
        return [{ labels: { current_state: isObserver && role === 'follower' ? 'observer' : role }, value: 1 }];
      },
    );
  }

  #registerRates(): void {
    const gauge = (name: string, help: string, read: () => number): void =>
      this.platform.meter.gauge(`${PREFIX}_${name}`, help, read);
    gauge('append_records_rate', 'Records appended per second by this node as leader.', () =>
      this.#appended.perSecond(),
    );
    gauge('fetch_records_rate', 'Records fetched per second from the leader.', () => this.#fetched.perSecond());
    gauge('commit_latency_avg', 'Average time from append to commit, in milliseconds.', () =>
      this.#commitLatency.mean(),
    );
    gauge('commit_latency_max', 'Maximum time from append to commit, in milliseconds.', () =>
      this.#commitLatency.max(),
    );
    gauge('election_latency_avg', 'Average time to elect a new leader, in milliseconds.', () =>
      this.#electionLatency.mean(),
    );
    gauge('election_latency_max', 'Maximum time to elect a new leader, in milliseconds.', () =>
      this.#electionLatency.max(),
    );
  }
}
