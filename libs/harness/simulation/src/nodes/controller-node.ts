import type { ControllerServer } from '@milena/controller-server';
import type { ServiceHost } from '@milena/platform';
import type { MemoryServer } from '@milena/platform/testing';
import { NO_NODE, uuidFromBytes, type Endpoint, type Uuid } from '@milena/model';
import {
  createRaftDriver,
  formatStorage,
  metadataDir,
  readQuorumState,
  type FirstVoter,
  type FirstVoters,
  type RaftDriver,
  type StaticVoter,
  UnusableQuorumState,
} from '@milena/raft-driver';
import type { QuorumState } from '@milena/raft';
import type { ClockError } from '../faults/fault-mix';
import type { LeaderFiles } from '../checkers/leader-completeness';
import type { QuorumCheckers } from '../checkers/quorum-checkers';
import type { Plant } from '../planted-bugs';
import { Machine, type ProcessIncarnation } from '../machine';
import { readLog, type BatchMark } from '../read-log';
import { attachControllerServer } from './attach-controller-server';
import type { ControllerProgram } from './controller-program';
import { plantInPlatform } from './planted/planted-ports';
import { LeadershipWatch } from './leadership-watch';
import { copyDisk } from './copy-disk';
import { RoleGauge } from './role-gauge';
import { newestSnapshotEnd, SnapshotWatch } from './snapshot-watch';
import { NO_SNAPSHOTS, type StorageSettings } from './storage-settings';
import { voterName, VotersInLog, votersOnDisk, type LoggedVoters, type VotingLog } from '../voters-in-log';
import type { World } from '../world';

const LOG_DIRECTORY = '/data';
const CONTROLLER_PORT = 9093;
/** The state of a controller whose quorum-state is missing or corrupt. */
const NO_VOTE = { leaderEpoch: 0, votedId: NO_NODE };
const BOTH_VERSIONS = { kraftVersionMin: 0, kraftVersionMax: 1 };

/** Returns the endpoint of a controller's listener. */
export function controllerEndpoint(nodeId: number): Endpoint {
  return { host: `controller-${nodeId}`, port: CONTROLLER_PORT };
}

/** Options of `ControllerNode`. */
export interface ControllerNodeOptions {
  readonly world: World;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  readonly plant: Plant;
  readonly clockError?: ClockError;
  /** Snapshot and retention settings. Default: `NO_SNAPSHOTS`. */
  readonly habits?: StorageSettings;
  /** Endpoints to contact, besides the voters, while no leader is known. */
  readonly bootstrapServers?: readonly Endpoint[];
  /** The bootstrap servers of a node whose disk was replaced. */
  readonly controllers?: readonly Endpoint[];
  /** Whether the controller requests to become a voter by itself. */
  readonly autoJoin?: boolean;
  /** The voters of a quorum formatted without a voter set (kraft.version 0), once their disks are formatted. */
  readonly staticVoters?: (() => readonly FirstVoter[]) | undefined;
  /** Returns the software version that a host runs at its next start. Default: the current one. */
  readonly program?: ((host: string) => ControllerProgram) | undefined;
  readonly checkers: QuorumCheckers;
}

/** A simulated controller: the production Raft driver and controller server on a machine that can crash. */
export class ControllerNode {
  readonly machine: Machine;
  readonly endpoint: Endpoint;
  /** The Raft driver of the current incarnation. */
  driver: RaftDriver | undefined;
  /** The controller server of the current incarnation. */
  controller: ControllerServer | undefined;
  readonly #metadataDirectory = metadataDir(LOG_DIRECTORY);
  readonly #snapshots: SnapshotWatch;
  readonly #watch: LeadershipWatch;
  #recovered = false;
  /** The voter sets that the log had before it was corrupted. Set until the node again has all it ever acknowledged. */
  #votersBeforeCorruption: readonly LoggedVoters[] | undefined;
  #directoryId: Uuid;
  #disks = 1;

  constructor(readonly options: ControllerNodeOptions) {
    const { world, nodeId, syncLatencyMs, clockError, checkers } = options;
    const host = `${world.hostPrefix}${controllerEndpoint(nodeId).host}`;
    this.endpoint = { host, port: CONTROLLER_PORT };
    this.#directoryId = uuidFromBytes(world.random.fork(`directory ${host}`).bytes(16));
    const start = (incarnation: ProcessIncarnation): void => this.#start(incarnation);
    const logger = world.logger.child({ host });
    this.#snapshots = new SnapshotWatch({
      world,
      host,
      dir: this.#metadataDirectory,
      contents: checkers.snapshotContents,
    });
    this.machine = new Machine({
      world,
      host,
      syncLatencyMs,
      logger,
      start,
      onRename: (path) => this.#snapshots.renames(this.machine.disk, path),
      onDecay: () => {
        this.#votersBeforeCorruption = this.votersOnDisk();
        checkers.durableCommit.beforeLoss(nodeId);
      },
      ...(clockError && { clockError }),
    });
    checkers.durableCommit.watch(nodeId, () => {
      return { disk: this.machine.disk, dir: this.#metadataDirectory, directoryId: this.#directoryId };
    });
    this.#watch = new LeadershipWatch({
      world,
      machine: this.machine,
      voterId: nodeId,
      checkers,
      voters: new VotersInLog(this.#votingLog),
      staticVoters: () => this.#votingLog.staticVoters?.() ?? [],
      log: () => this.log(),
      files: () => this.#leaderFiles(),
    });
  }

  /** The directory id of the current disk. */
  get directoryId(): Uuid {
    return this.#directoryId;
  }

  get nodeId(): number {
    return this.options.nodeId;
  }

  /** This controller's entry in the initial voter set. */
  get asVoter(): FirstVoter {
    return {
      voterId: this.nodeId,
      directoryId: this.directoryId,
      endpoints: [{ name: 'CONTROLLER', ...this.endpoint }],
    };
  }

  /** Whether the controller is running and considers itself the Raft leader. */
  get isLeading(): boolean {
    return this.machine.isRunning && this.driver?.leader().leaderId === this.nodeId;
  }

  /** Formats the disk, either with the initial voters, this one among them, or for joining an existing quorum. */
  async format(voters: FirstVoters): Promise<void> {
    const { world, clusterId, nodeId } = this.options;
    const random = world.random.fork(`format ${nodeId} ${this.#disks}`);
    const [dir] = await formatStorage({
      platform: { disk: this.machine.disk, clock: world.time.clock, random },
      logDirs: [LOG_DIRECTORY],
      metadataLogDir: LOG_DIRECTORY,
      clusterId,
      nodeId,
      voters,
    });
    this.#directoryId = dir?.properties.directoryId ?? this.#directoryId;
  }

  /** Instead of `format`: fills the disk with what would survive a power failure of `original`. */
  copyDiskOf(original: ControllerNode): Promise<void> {
    this.#directoryId = original.#directoryId;
    return copyDisk(original.machine.disk, this.machine.disk);
  }

  /** Replaces the disk with an empty one and restarts. The new directory id makes the node a different voter. */
  replaceDisk(): Promise<void> {
    return this.machine.repair(() => {
      this.options.checkers.durableCommit.beforeLoss(this.nodeId);
      this.machine.disk.wipe();
      this.machine.decay.replaced();
      this.#votersBeforeCorruption = undefined;
      this.options.checkers.durableVotes.forget(this.nodeId);
      this.options.checkers.voterChanges.forget(this.endpoint.host);
      this.#disks += 1;
      this.#directoryId = '';
      return this.format({ kind: 'none' });
    });
  }

  /** Whether the disk has been replaced. */
  get hasNewDisk(): boolean {
    return this.#disks > 1;
  }

  /** Whether the node has everything that it ever acknowledged: it is not corrupt, or has fetched the data again. */
  get hasAllData(): boolean {
    return this.#votersBeforeCorruption === undefined && !this.machine.decay.hasLatentCorruption;
  }

  /** Returns the voter sets in the log files, even while the node is down; for a corrupt log, those from before. */
  votersOnDisk(): readonly LoggedVoters[] {
    return this.#votersBeforeCorruption ?? votersOnDisk(this.#votingLog);
  }

  /** Reports the controller's state to the checkers. Call it after each event. */
  checkLeadership(): void {
    this.#watch.observe();
    const { machine, controller } = this;
    if (machine.isAwake && controller !== undefined) {
      const { oneActive } = this.options.checkers;
      oneActive.check(machine.host, controller.isActive(), this.isLeading, machine.worksSinceMs);
    }
    // `health()` is false while a voter has yet to fetch what it lost.
    const isLooked = this.machine.isRunning && this.#recovered && !this.machine.decay.isCorrupt;
    if (this.#votersBeforeCorruption !== undefined && isLooked && this.driver?.health() === true)
      this.#votersBeforeCorruption = undefined;
  }

  /** Returns the batches in the log files; undefined while the node is down, recovering or corrupt. */
  log(): readonly BatchMark[] | undefined {
    if (!this.machine.isRunning || !this.#recovered || this.machine.decay.isCorrupt) return undefined;
    return readLog(this.#files, this.#metadataDirectory);
  }

  /** Checks R8 by file names, and with `isEnd` also the contents of every snapshot on the disk. */
  checkSnapshots(isEnd: boolean): void {
    if (!this.machine.isRunning || !this.#recovered || this.machine.decay.isCorrupt) return;
    this.#snapshots.checkStart(this.machine.disk);
    if (isEnd) this.#snapshots.checkFiles(this.machine.disk, (path) => this.machine.decay.isChanged(path));
  }

  get #votingLog(): VotingLog {
    const { staticVoters } = this.options;
    const entries = staticVoters && (() => staticVoters().map((voter) => ({ ...voter, ...BOTH_VERSIONS })));
    return { files: () => this.#files, dir: this.#metadataDirectory, staticVoters: entries };
  }

  /** The disk that has the metadata log with its queued changes. */
  get #files() {
    return this.machine.filesAt(this.#metadataDirectory);
  }

  #leaderFiles(): LeaderFiles | undefined {
    const marks = this.log();
    return marks && { marks, snapshotEnd: newestSnapshotEnd(this.#files.list(this.#metadataDirectory)) };
  }

  /** Reads quorum-state as the server is about to; undefined if there is none, or if it is corrupt. */
  #votes(): QuorumState | undefined {
    try {
      return readQuorumState(this.machine.disk, this.#metadataDirectory);
    } catch (error) {
      if (error instanceof UnusableQuorumState && this.machine.decay.isCorrupt) return undefined;
      throw error;
    }
  }

  #start(incarnation: ProcessIncarnation): void {
    const { world, clusterId, nodeId, plant, checkers, habits = NO_SNAPSHOTS } = this.options;
    this.#snapshots.starts(this.machine.disk);
    const restored = this.#votes();
    const checkVote = (): void => checkers.durableVotes.starts(nodeId, this.directoryId, restored ?? NO_VOTE);
    // A corrupt quorum-state loses no vote if the controller fails to start.
    const mayBeCorrupt = restored === undefined && this.machine.decay.isCorrupt;
    if (!mayBeCorrupt) checkVote();
    if (restored?.leaderId === nodeId) checkers.whoVotes.hasLed(nodeId, restored.leaderEpoch);
    if (restored?.votedId === nodeId) checkers.whoVotes.wasCandidate(restored.leaderEpoch);
    const server = incarnation.network.server(CONTROLLER_PORT);
    const gauge = new RoleGauge();
    const driver = createRaftDriver({
      platform: { ...plantInPlatform(incarnation.platform, plant.port), meter: gauge.meter },
      nodeId,
      directoryId: this.directoryId,
      clusterId,
      role: 'voter',
      logDir: LOG_DIRECTORY,
      connector: incarnation.network.connector,
      serviceHost: this.#watched(server),
      bootstrapServers: this.options.bootstrapServers ?? (this.hasNewDisk ? this.options.controllers : undefined) ?? [],
      autoJoin: this.options.autoJoin ?? false,
      voterAccess: undefined,
      ...(this.options.staticVoters && { staticVoters: this.options.staticVoters().map(asStaticVoter) }),
      endpoint: this.endpoint,
      ...habits.driver,
      onFatal: (error) => this.machine.onFatalError(incarnation, error),
    });
    const seen = checkers.committedPrefix.follow(`${this.endpoint.host} of ${Math.round(world.time.nowMs())} ms`);
    this.driver = driver;
    this.#recovered = false;
    this.#watch.starts({ driver, directoryId: this.directoryId, standing: gauge });
    driver.subscribe({
      onSnapshot: ({ id }) => {
        this.#snapshots.loaded();
        seen.loadedUpTo(id.offset);
      },
      onCommitted: (batch) => {
        seen.deliver(batch);
      },
      onLeader: (epoch) => checkers.electionSafety.leads(nodeId, epoch),
      onLeaderChange() {},
      onResigned() {},
      onCommittedLeaderChange() {},
      onDelivered() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    });
    const onFatal = (error: unknown): void => this.machine.onFatalError(incarnation, error);
    const program = this.options.program?.(this.endpoint.host);
    const { triggers } = habits;
    const attached = { incarnation, driver, server, nodeId, clusterId, triggers, program, onFatal, port: plant.port };
    const controller = attachControllerServer(attached);
    this.controller = controller;
    driver.start().then(
      () => {
        if (!incarnation.isAlive()) return;
        if (mayBeCorrupt) checkVote();
        this.machine.decay.loaded();
        this.#recovered = true;
        controller.start();
        server.start();
      },
      (error: unknown) => this.machine.onFatalError(incarnation, error),
    );
  }

  /** Wraps the controller's server so that the checkers observe its RPCs. */
  #watched(server: MemoryServer): ServiceHost {
    const { durableVotes, snapshotFetches, deposedLeaders, whoVotes } = this.options.checkers;
    const watched = [durableVotes, snapshotFetches].reduce<ServiceHost>(
      (host, watcher) => watcher.watch(this.nodeId, host),
      server,
    );
    return whoVotes.watch(deposedLeaders.watch(this.nodeId, this.directoryId, watched), () =>
      voterName({ voterId: this.nodeId, directoryId: this.directoryId }),
    );
  }
}

function asStaticVoter({ voterId, endpoints }: FirstVoter): StaticVoter {
  return { id: voterId, endpoint: endpoints[0] ?? controllerEndpoint(voterId) };
}
