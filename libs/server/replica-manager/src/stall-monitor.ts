import type { Offset } from '@milena/model';
import { BackgroundTask, type TaskPlatform } from '@milena/platform';
import type { BrokerDirectories } from './log-dirs/broker-directories';
import { STALL_CHECKS_PER_TIMEOUT } from './log-dirs/stall-detector';
import type { HostedPartitions } from './partition/hosted-partitions';
import type { Partition } from './partition/partition';
import type { ReplicaFetchers } from './replication/replica-fetchers';

export interface StallMonitorOptions extends TaskPlatform {
  readonly hosted: HostedPartitions;
  readonly directories: BrokerDirectories;
  readonly fetchers: ReplicaFetchers;
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
}

/** The progress of a stalled leader's resignation. */
interface Resignation {
  /** The log end offset at the previous check. A follower that has confirmed it has a disk that works. */
  readonly endOffset: Offset;
  /** The partition epoch of the last proposal. The controller may keep the leader, and a repetition would not change that. */
  readonly proposedEpoch: number | undefined;
}

/**
 * Takes the replicas of stalled log directories out of service. A leader resigns, and a follower reports the stall to its
 * leader, which shrinks the ISR. Only a live leader removes a replica, so the last one that works is never removed, and
 * the controller needs no state. Each check repeats what has had no effect yet.
 */
export class StallMonitor {
  readonly #task: BackgroundTask;
  readonly #intervalMs: number;
  #resignations = new Map<Partition, Resignation>();

  constructor(private readonly options: StallMonitorOptions) {
    const intervalMs = (this.#intervalMs = Math.ceil(options.stallTimeoutMs / STALL_CHECKS_PER_TIMEOUT));
    this.#task = new BackgroundTask(options, { name: 'disk-stall-check', run: () => this.#check(), intervalMs });
  }

  start(): void {
    this.#task.trigger(this.#intervalMs);
  }

  close(): void {
    this.#task.close();
  }

  #check(): void {
    const { directories, fetchers } = this.options;
    for (const { stall } of directories.online()) {
      const wasStalled = stall.isStalled;
      stall.check();
      if (wasStalled && !stall.isStalled) fetchers.resumeStalled();
    }
    if (directories.stalled().length === 0) return this.#resignations.clear();
    fetchers.reportStalled();
    this.#resign();
  }

  #resign(): void {
    const previous = this.#resignations;
    this.#resignations = new Map();
    for (const partition of this.options.hosted.all()) {
      const { leaderState, directory, log, asLeader } = partition;
      if (leaderState === undefined || !directory.stall.isStalled) continue;
      const { partitionEpoch } = leaderState;
      const before = previous.get(partition);
      const hasProposed =
        before !== undefined && (before.proposedEpoch === partitionEpoch || asLeader.resign(before.endOffset));
      const proposedEpoch = hasProposed ? partitionEpoch : undefined;
      this.#resignations.set(partition, { endOffset: log.logEndOffset, proposedEpoch });
    }
  }
}
