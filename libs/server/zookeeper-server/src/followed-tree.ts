import { ZNODES_FEATURE } from '@milena/controller';
import type { MetadataImage, ZnodeEvent } from '@milena/metadata';
import { ConditionWaiters, MetadataFollower, type PublishedAt } from '@milena/metadata-follower';
import { runAtOnce, type Steps } from '@milena/model';
import type { Platform, TraceContext } from '@milena/platform';
import type { CommittedLeaderChange, MetadataLog, SnapshotTriggers } from '@milena/raft-driver';
import { ClientTree, type LogChange, type OnZnodeEvent } from '@milena/zookeeper';

export interface FollowedTreeOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'tracer' | 'logger'>;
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
   * Called with the events of one batch, in order, after the batch is applied. No read may see the batch before
   * the last step: see `sendingEvents`. `before`
   * is the metadata before the batch. `trace` is the span that applies a traced batch.
   */
  readonly onEvents: (events: readonly ZnodeEvent[], before: MetadataImage, trace: TraceContext | undefined) => Steps;
}

/** Keeps the client-visible tree up to date with the metadata log. */
export class FollowedTree {
  readonly tree: ClientTree;
  readonly #follower: MetadataFollower;
  readonly #waiters = new ConditionWaiters();
  #takesZnodes = false;
  #isBootstrapped = false;
  #isRestored = false;
  #sendingEvents: Promise<void> | undefined;

  constructor(private readonly options: FollowedTreeOptions) {
    const { platform, metadataLog, clusterId, hiddenListener, kafkaChroot, snapshotTriggers: triggers } = options;
    this.tree = new ClientTree({ clusterId, hiddenListener, kafkaChroot });
    this.#follower = new MetadataFollower({
      platform,
      metadataLog,
      snapshots: { metadataLog, triggers, logger: platform.logger },
      publish: (delta, image, batch, trace) => {
        this.#takesZnodes = image.featureLevel(ZNODES_FEATURE) > 0;
        this.#isBootstrapped ||= image.features().length > 0;
        return this.#apply((onEvent) => this.tree.apply({ delta, image, change: changeOf(batch) }, onEvent), trace);
      },
      onCommittedLeaderChange: (change) => this.#applyLeaderChange(change),
      onLocalReplayDone: () => {
        this.#isRestored = true;
      },
      publishFrom: undefined,
      onLeaderChange() {},
    });
    this.#follower.start();
  }

  /** Whether the `znodes.version` feature is enabled, so that the log can hold znodes and sessions. */
  get takesZnodes(): boolean {
    return this.#takesZnodes;
  }

  /** Whether the first controller's feature levels have arrived. */
  get isBootstrapped(): boolean {
    return this.#isBootstrapped;
  }

  /** Whether the tree has all that was known to be committed before this node restarted. False on a new node. */
  get isRestored(): boolean {
    return this.#isRestored;
  }

  /**
   * Set while the watch events of a large batch are sent in steps, and resolves after the last. The tree is ahead of the
   * events meanwhile, so no client may get a response or set a watch.
   */
  get sendingEvents(): Promise<void> | undefined {
    return this.#sendingEvents;
  }

  /** Resolves to whether the tree reached `zxid` within `timeoutMs`. */
  waitFor(zxid: number, timeoutMs: number): Promise<boolean> {
    const isDue = (): boolean => this.#sendingEvents === undefined && this.tree.lastZxid >= zxid;
    return this.#waiters.wait(isDue, timeoutMs, this.options.platform.timers);
  }

  /** Stops following the log and fails all pending waits. The tree remains readable. */
  close(): void {
    this.#follower.close();
    this.#waiters.close();
  }

  #applyLeaderChange({ leaderId, epoch, offset, timestamp }: CommittedLeaderChange): void {
    const change = { zxid: offset + 1, timestampMs: timestamp, epoch };
    runAtOnce(this.#apply((onEvent) => this.tree.applyLeaderChange({ leaderId, change }, onEvent)));
  }

  *#apply(apply: (onEvent: OnZnodeEvent | undefined) => void, trace?: TraceContext): Steps {
    const events: ZnodeEvent[] = [];
    const before = this.tree.image;
    const hadConflict = this.tree.mountConflict !== undefined;
    apply(this.options.isWatched() ? (event) => events.push(event) : undefined);
    const { mountConflict } = this.tree;
    if ((mountConflict !== undefined) !== hadConflict) this.options.onMountChange(mountConflict);
    const isNoticed = events.length > 0 || (this.options.isWatched() && before.acls !== this.tree.image.acls);
    if (isNoticed) yield* this.#send(this.options.onEvents(events, before, trace));
    this.#waiters.check();
  }

  *#send(steps: Steps): Steps {
    let resume = (): void => undefined;
    try {
      for (const _ of steps) {
        this.#sendingEvents ??= new Promise((resolve) => (resume = resolve));
        yield;
      }
    } finally {
      this.#sendingEvents = undefined;
      resume();
    }
  }
}

function changeOf({ lastOffset, timestamp, epoch }: PublishedAt): LogChange {
  return { zxid: lastOffset + 1, timestampMs: timestamp, epoch };
}
