import type { ControllerDefaults } from '@milena/controller';
import { createSnapshotDelta, emptyImage, encodeMetadataRecord, type MetadataImage } from '@milena/metadata';
import { addOffset, failure, randomUuid, type Offset, type Result } from '@milena/model';
import { sleep, type CallOrigin, type Platform } from '@milena/platform';
import type { MetadataLog } from '@milena/raft-driver';
import { callTo } from '@milena/zookeeper';
import {
  CONTROLLER_PATH,
  recoveryWrites,
  CorruptZnode,
  loadCluster,
  type LoadedCluster,
  type ZnodeAcl,
} from '@milena/zookeeper-controller';
import { LogWithoutQuorum } from '../log-without-quorum';
import { firstOffset } from '../metadata-offsets';
import type { NodeSession } from '../session/node-session';
import { readCluster } from '../session/read-cluster';
import { ControllerLeadership, type WonEpoch, type WrittenChange } from './controller-leadership';
import type { FailoverTrace } from './failover-trace';

/**
 * How long a broker holds /controller after a corrupt znode has failed its load. Every other broker would fail too, and
 * each attempt uses up one of the 2^20 controller epochs that `firstOffset` has offsets for.
 */
const CORRUPT_RETRY_MS = 30_000;

/** Arguments of `ControllerLog.begin`. */
export interface LeadershipStart {
  readonly session: NodeSession;
  readonly won: WonEpoch;
  readonly failover: FailoverTrace;
  /** Called for every committed change, after the controller has been notified of it. */
  readonly onWritten: (written: WrittenChange) => void;
}

/**
 * The controller's metadata log in ZooKeeper mode. Appended records are written as znodes, which are loaded again at
 * each controller failover.
 */
export class ControllerLog extends LogWithoutQuorum implements MetadataLog {
  #leadership: ControllerLeadership | undefined;

  constructor(
    nodeId: number,
    private readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'tracer'>,
    private readonly acl: ZnodeAcl,
    private readonly defaults: Pick<ControllerDefaults, 'deleteTopicEnable'>,
  ) {
    super(nodeId);
  }

  override logEndOffset(): Offset {
    return this.#leadership?.logEndOffset ?? super.logEndOffset();
  }

  append(
    epoch: number,
    values: readonly Uint8Array[],
    origin: CallOrigin = {},
  ): Result<{ readonly baseOffset: Offset; readonly lastOffset: Offset }> {
    const leadership = this.#leadership;
    if (leadership?.epoch !== epoch || leadership.isOver)
      return failure('NOT_CONTROLLER', 'this broker is not the controller');
    return leadership.append(values, origin);
  }

  resign(epoch: number): void {
    if (this.#leadership?.epoch === epoch) this.#leadership.end('the controller resigned');
  }

  /** Loads the cluster from ZooKeeper and starts the controller's leadership. Resolves to undefined on failure. */
  async begin({
    session,
    won,
    failover,
    onWritten,
  }: LeadershipStart): Promise<
    { readonly leadership: ControllerLeadership; readonly image: MetadataImage } | undefined
  > {
    const { logger, random, clock, timers } = this.platform;
    const { context: trace } = failover;
    const reading = failover.startReading();
    const found = await readCluster(session);
    reading.end(found === undefined ? 'failed to read cluster metadata from zookeeper' : undefined);
    if (found === undefined) return undefined;
    const loaded = this.#loaded(() =>
      loadCluster(found, () => randomUuid((count) => random.bytes(count)), this.defaults),
    );
    if (loaded === undefined) {
      const changed = session.changed(CONTROLLER_PATH, CORRUPT_RETRY_MS);
      const held = await session.request(callTo.exists(CONTROLLER_PATH, { watch: true }));
      if (held.ok && held.value?.ephemeralOwner === session.id) await changed;
      return undefined;
    }
    for (const { message } of loaded.leftOut)
      logger.warn('skipping corrupt znode; corrupt configs are copied to /config/damaged', {
        message,
      });
    const place = { offset: firstOffset(won.epoch), epoch: won.epoch };
    const delta = createSnapshotDelta(emptyImage, place);
    for (const record of loaded.records) delta.load(record);
    const image = delta.apply();
    const context = { controllerId: this.nodeId, controllerEpoch: won.epoch, acl: this.acl };
    const leadership = new ControllerLeadership({
      platform: this.platform,
      session,
      won,
      context,
      image,
      onWritten: (written) => {
        this.end = addOffset(written.batch.lastOffset, 1);
        this.listener?.onCommitted(written.batch);
        this.listener?.onDelivered(this.end);
        onWritten(written);
      },
    });
    if (!(await leadership.write(recoveryWrites(image, found, context), trace === undefined ? [] : [trace])))
      return undefined;
    this.end = addOffset(place.offset, 1);
    const records = loaded.records.map((record) => Buffer.from(encodeMetadataRecord(record)));
    const id = { offset: this.end, epoch: won.epoch };
    const steps = this.listener?.onSnapshot({ id, timestamp: clock.wallMs(), batches: () => [{ records }] }) ?? [];
    for (const _ of steps) await sleep(timers, 0);
    this.#leadership = leadership;
    this.listener?.onLeader(won.epoch, this.end, failover.startLeaderElections());
    void leadership.over.then(() => this.listener?.onResigned(won.epoch));
    return { leadership, image };
  }

  #loaded(load: () => LoadedCluster): LoadedCluster | undefined {
    try {
      return load();
    } catch (thrown) {
      if (!(thrown instanceof CorruptZnode)) throw thrown;
      this.platform.logger.error(
        'failed to load cluster metadata: corrupt znode; giving up the controller role until the next election',
        { message: thrown.message },
      );
      return undefined;
    }
  }
}
