import { ZNODES_FEATURE } from '@milena/controller';
import type { ZnodeEvent, ZnodesImage } from '@milena/metadata';
import { MetadataFollower, type PublishedAt } from '@milena/metadata-follower';
import type { Platform, Timer, TraceContext } from '@milena/platform';
import type { CommittedLeaderChange, MetadataLog, SnapshotTriggers } from '@milena/raft-driver';
import { ClientTree, type LogChange, type OnZnodeEvent } from '@milena/zookeeper';

/** Maximum number of concurrent waits for a zxid. */
const WAITERS_MAX = 10_000;

/** Options of `FollowedTree`. */
export interface FollowedTreeOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'tracer' | 'logger'>;
  readonly metadataLog: Pick<MetadataLog, 'subscribe' | 'createSnapshot'>;
  readonly snapshotTriggers: SnapshotTriggers;
  readonly clusterId: string;
  readonly hiddenListener: string;
  readonly kafkaChroot: string;
  /** Called when a client's znode at `conflict` unmounts Kafka's metadata, and with undefined when it is mounted again. */
  readonly onMountChange: (conflict: string | undefined) => void;
  /** Whether any watch is registered. If not, no events are collected. */
  readonly isWatched: () => boolean;
  /**
   * Called with the events of one batch, in order, after the batch is applied and before any read sees it. `before`
   * holds the client-created znodes before the batch. `trace` is the span that applies a traced batch.
   */
  readonly onEvents: (events: readonly ZnodeEvent[], before: ZnodesImage, trace: TraceContext | undefined) => void;
}

interface Waiter {
  readonly zxid: number;
  readonly done: (reached: boolean) => void;
  readonly timer: Timer;
}

/** Keeps the client-visible tree up to date with the metadata log. */
export class FollowedTree {
  readonly tree: ClientTree;
  readonly #follower: MetadataFollower;
  readonly #waiters = new Set<Waiter>();
  #isClosed = false;
  #takesZnodes = false;
  #isRestored = false;

  constructor(private readonly options: FollowedTreeOptions) {
    const { platform, metadataLog, clusterId, hiddenListener, kafkaChroot, snapshotTriggers: triggers } = options;
    this.tree = new ClientTree({ clusterId, hiddenListener, kafkaChroot });
    this.#follower = new MetadataFollower({
      platform,
      metadataLog,
      snapshots: { metadataLog, triggers, logger: platform.logger },
      publish: (delta, image, batch, trace) => {
        this.#takesZnodes = image.featureLevel(ZNODES_FEATURE) > 0;
        this.#apply((onEvent) => this.tree.apply({ delta, image, change: changeOf(batch) }, onEvent), trace);
      },
      onCommittedLeaderChange: (change) => this.#applyLeaderChange(change),
      onLocalReplayDone: () => {
        this.#isRestored = true;
      },
    });
    this.#follower.start();
  }

  /** Whether the `znodes.version` feature is enabled, so that the log can hold znodes and sessions. */
  get takesZnodes(): boolean {
    return this.#takesZnodes;
  }

  /** Whether the tree has all that was known to be committed before this node restarted. False on a new node. */
  get isRestored(): boolean {
    return this.#isRestored;
  }

  /** Resolves to whether the tree reached `zxid` within `timeoutMs`. */
  waitFor(zxid: number, timeoutMs: number): Promise<boolean> {
    if (this.tree.lastZxid >= zxid) return Promise.resolve(true);
    if (timeoutMs <= 0 || this.#isClosed || this.#waiters.size >= WAITERS_MAX) return Promise.resolve(false);
    return new Promise((resolve) => {
      const done = (reached: boolean): void => {
        waiter.timer.cancel();
        this.#waiters.delete(waiter);
        resolve(reached);
      };
      const timer = this.options.platform.timers.after(timeoutMs, () => done(false));
      const waiter: Waiter = { zxid, done, timer };
      this.#waiters.add(waiter);
    });
  }

  /** Stops following the log and fails all pending waits. The tree remains readable. */
  close(): void {
    this.#isClosed = true;
    this.#follower.close();
    for (const waiter of [...this.#waiters]) waiter.done(false);
  }

  #applyLeaderChange({ leaderId, epoch, offset, timestamp }: CommittedLeaderChange): void {
    const change = { zxid: offset + 1, timestampMs: timestamp, epoch };
    this.#apply((onEvent) => this.tree.applyLeaderChange({ leaderId, change }, onEvent));
  }

  #apply(apply: (onEvent: OnZnodeEvent | undefined) => void, trace?: TraceContext): void {
    const events: ZnodeEvent[] = [];
    const before = this.tree.znodes;
    const hadConflict = this.tree.mountConflict !== undefined;
    apply(this.options.isWatched() ? (event) => events.push(event) : undefined);
    const { mountConflict } = this.tree;
    if ((mountConflict !== undefined) !== hadConflict) this.options.onMountChange(mountConflict);
    if (events.length > 0) this.options.onEvents(events, before, trace);
    const { lastZxid } = this.tree;
    for (const waiter of [...this.#waiters]) if (waiter.zxid <= lastZxid) waiter.done(true);
  }
}

function changeOf({ lastOffset, timestamp, epoch }: PublishedAt): LogChange {
  return { zxid: lastOffset + 1, timestampMs: timestamp, epoch };
}
