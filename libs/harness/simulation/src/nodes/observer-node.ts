import { MetadataFollower } from '@milena/metadata-follower';
import type { MetadataImage } from '@milena/metadata';
import type { Endpoint, Uuid } from '@milena/model';
import { createRaftDriver, formatStorage, metadataDir, type RaftDriver } from '@milena/raft-driver';
import type { QuorumCheckers } from '../checkers/quorum-checkers';
import type { ClockError } from '../faults/fault-mix';
import { Machine, type ProcessIncarnation } from '../machine';
import { readLog, type BatchMark } from '../read-log';
import type { World } from '../world';
import { SnapshotWatch } from './snapshot-watch';
import type { StorageSettings } from './storage-settings';

const LOG_DIRECTORY = '/data';

/** A service that runs on an observer's metadata log. Called for each incarnation, before the log starts. */
export type ObserverService = (incarnation: ProcessIncarnation, metadataLog: RaftDriver) => void;

/** Options of `ObserverNode`. */
export interface ObserverNodeOptions {
  readonly world: World;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  readonly bootstrapServers: readonly Endpoint[];
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  readonly clockError: ClockError;
  readonly habits: StorageSettings;
  readonly checkers: QuorumCheckers;
  readonly service?: ObserverService | undefined;
}

/** A simulated Raft observer: it replicates the metadata log without voting, as brokers and gateways do. */
export class ObserverNode {
  readonly machine: Machine;
  readonly #metadataDirectory = metadataDir(LOG_DIRECTORY);
  readonly #snapshots: SnapshotWatch;
  #directoryId: Uuid = '';
  #disks = 0;
  #follower: MetadataFollower | undefined;
  #recovered = false;

  constructor(readonly options: ObserverNodeOptions) {
    const { world, nodeId, syncLatencyMs, clockError, checkers } = options;
    const host = `observer-${nodeId}`;
    const logger = world.logger.child({ host });
    const start = (incarnation: ProcessIncarnation): void => this.#start(incarnation);
    this.#snapshots = new SnapshotWatch({
      world,
      host,
      dir: this.#metadataDirectory,
      contents: checkers.snapshotContents,
    });
    const onRename = (path: string): void => this.#snapshots.renames(this.machine.disk, path);
    this.machine = new Machine({ world, host, syncLatencyMs, logger, clockError, start, onRename });
  }

  get nodeId(): number {
    return this.options.nodeId;
  }

  async format(): Promise<void> {
    const { world, clusterId, nodeId } = this.options;
    const random = world.random.fork(`format ${nodeId} ${(this.#disks += 1)}`);
    const [dir] = await formatStorage({
      platform: { disk: this.machine.disk, clock: world.time.clock, random },
      logDirs: [LOG_DIRECTORY],
      metadataLogDir: LOG_DIRECTORY,
      clusterId,
      nodeId,
      voters: { kind: 'none' },
    });
    this.#directoryId = dir?.properties.directoryId ?? '';
  }

  /**
   * Replaces the disk with an empty one and restarts. That is always safe, because no commit depends on an observer.
   */
  replaceDisk(): Promise<void> {
    return this.machine.repair(() => {
      this.machine.disk.wipe();
      this.machine.decay.replaced();
      return this.format();
    });
  }

  /** Returns the metadata image of the current incarnation; undefined while the machine is down. */
  image(): MetadataImage | undefined {
    return this.machine.isRunning ? this.#follower?.image : undefined;
  }

  /** Returns the batches in the log files; undefined while the node is down, recovering or corrupt. */
  log(): readonly BatchMark[] | undefined {
    if (!this.machine.isRunning || !this.#recovered || this.machine.decay.isCorrupt) return undefined;
    return readLog(this.machine.filesAt(this.#metadataDirectory), this.#metadataDirectory);
  }

  /** Checks R8 by file names, and with `isEnd` also the contents of every snapshot on the disk. */
  checkSnapshots(isEnd: boolean): void {
    if (!this.machine.isRunning || !this.#recovered || this.machine.decay.isCorrupt) return;
    this.#snapshots.checkStart(this.machine.disk);
    if (isEnd) this.#snapshots.checkFiles(this.machine.disk, (path) => this.machine.decay.isChanged(path));
  }

  #start(incarnation: ProcessIncarnation): void {
    const { world, clusterId, nodeId, bootstrapServers, checkers, habits } = this.options;
    const { platform, network } = incarnation;
    this.#recovered = false;
    this.#snapshots.starts(this.machine.disk);
    const driver = createRaftDriver({
      platform,
      nodeId,
      directoryId: this.#directoryId,
      clusterId,
      role: 'observer',
      logDir: LOG_DIRECTORY,
      connector: network.connector,
      bootstrapServers,
      ...habits.driver,
      onFatal: (error) => this.machine.onFatalError(incarnation, error),
      serviceHost: undefined,
      voterAccess: undefined,
    });
    const seen = checkers.committedPrefix.follow(`${this.machine.host} of ${Math.round(world.time.nowMs())} ms`);
    driver.subscribe({
      onSnapshot: ({ id }) => {
        world.mark('an observer loaded a snapshot');
        this.#snapshots.loaded();
        seen.loadedUpTo(id.offset);
      },
      onCommitted: (batch) => seen.deliver(batch),
      onLeader: (epoch) => world.report('R10 only voters lead', `${this.machine.host} leads epoch ${epoch}`),
      onLeaderChange() {},
      onResigned() {},
      onCommittedLeaderChange() {},
      onDelivered() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    });
    const snapshots = { metadataLog: driver, triggers: habits.triggers, logger: platform.logger };
    this.#follower = new MetadataFollower({
      platform,
      metadataLog: driver,
      publish() {},
      snapshots,
      publishFrom: undefined,
      onLeaderChange() {},
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
    });
    this.#follower.start();
    this.options.service?.(incarnation, driver);
    driver.start().then(
      () => {
        if (!incarnation.isAlive()) return;
        this.machine.decay.loaded();
        this.#recovered = true;
      },
      (error: unknown) => this.machine.onFatalError(incarnation, error),
    );
  }
}
