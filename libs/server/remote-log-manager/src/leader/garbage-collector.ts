import type { RemoteLogState } from '@milena/model';
import type { Manifest } from '@milena/remote-log';
import { FailureStreak } from '../failure-streak';
import { findGarbage } from '../garbage/find-garbage';
import { SweepSchedule } from '../garbage/sweep-schedule';
import type { LastError } from '../remote-log-status';
import { remoteFailure, type AttemptFailure } from './attempts';
import type { LeaderContext } from './leader-context';
import type { SegmentTotals } from './manifest-cache';

const NO_SEGMENTS: SegmentTotals = { sizeBytes: 0, segmentCount: 0 };

/** Gets the objects of one partition deleted that nothing refers to: those that a commit replaced, and those that it lists. */
export class GarbageCollector {
  /** The expired segments that wait for their deletion. */
  readonly queued = { ...NO_SEGMENTS };
  /** Failed attempts have left objects with this version. They become garbage only once a commit has that version. */
  undecidedVersion = 0;
  readonly #schedule: SweepSchedule;
  readonly #deletions: FailureStreak;

  constructor(
    private readonly context: LeaderContext,
    private readonly onManifestMissing: () => void,
  ) {
    const { platform, limits, deleteDelayMs, taskIntervalMs } = context;
    const intervalMsMin = Math.max(deleteDelayMs, taskIntervalMs);
    this.#schedule = new SweepSchedule({ platform, intervalMsMin, intervalMsMax: limits.remoteSweepIntervalMsMax });
    this.#deletions = new FailureStreak(platform);
  }

  get isSweepDue(): boolean {
    return this.#schedule.isDue;
  }

  /** Why the last deletion failed; undefined if it succeeded. */
  get lastError(): LastError | undefined {
    return this.#deletions.lastError;
  }

  /** Schedules a sweep, because objects may have become garbage that the leader cannot name. */
  suspectGarbage(): void {
    this.#schedule.suspectGarbage();
  }

  /** Deletes, after the delay for readers, the objects that a commit in the metadata image has dropped. */
  replaced(keys: readonly string[], { sizeBytes, segmentCount }: SegmentTotals): void {
    if (keys.length === 0) return;
    const { deleter, traffic, partition, warnings } = this.context;
    const { topic } = partition.topicPartition;
    const count = (sign: number): void => {
      this.queued.sizeBytes += sign * sizeBytes;
      this.queued.segmentCount += sign * segmentCount;
    };
    const onDone = (error: string | undefined): void => {
      count(-1);
      traffic.add(topic, 'deleteRequests', keys.filter((key) => key.endsWith('.log')).length);
      if (error === undefined) return this.#succeeded();
      traffic.add(topic, 'deleteErrors', 1);
      if (this.lastError === undefined) warnings.cleanup.log(() => ({ ...partition.topicPartition, error }));
      this.#deletions.failed(error);
      this.#schedule.failed();
    };
    count(1);
    deleter.add({ keys, onDone });
  }

  /** Lists the partition's objects, and deletes the garbage among them. `manifest` is that of `state`. */
  async sweep(state: RemoteLogState, manifest: Manifest | undefined): Promise<AttemptFailure | undefined> {
    const { access, leaderEpoch } = this.context;
    this.#schedule.began();
    const found = await findGarbage(access, { leaderEpoch, state, manifest });
    if (!found.ok) {
      this.#schedule.failed();
      return remoteFailure(found.error);
    }
    const { garbage, hasUndecided, lacksManifest } = found.value;
    if (lacksManifest) this.onManifestMissing();
    if (hasUndecided) {
      this.undecidedVersion = state.version + 1;
      this.suspectGarbage();
    }
    if (garbage.length === 0) this.#succeeded();
    this.replaced(garbage, NO_SEGMENTS);
    return undefined;
  }

  #succeeded(): void {
    this.#deletions.succeeded();
    this.#schedule.succeeded();
  }
}
