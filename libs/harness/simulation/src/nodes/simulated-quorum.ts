import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import { emptyImage, type MetadataImage } from '@milena/metadata';
import { uuidFromBytes, type Uuid } from '@milena/model';
import type { Connector } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { checkLogMatching } from '../checkers/log-matching';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { drawClockError, TRUE_CLOCK, type ClockError } from '../faults/fault-mix';
import type { Machine } from '../machine';
import type { Plant } from '../planted-bugs';
import type { BatchMark } from '../read-log';
import { voterName } from '../voters-in-log';
import type { World } from '../world';
import { ControllerNode, controllerEndpoint } from './controller-node';
import type { ControllerProgram } from './controller-program';
import { ObserverNode, type ObserverService } from './observer-node';
import { NO_SNAPSHOTS, type StorageSettings } from './storage-settings';

/** Options of `SimulatedQuorum`. */
export interface SimulatedQuorumOptions {
  readonly world: World;
  readonly random: SeededRandom;
  /** Default: a random id. */
  readonly clusterId?: Uuid;
  readonly voters: number;
  readonly observers: number;
  /** Number of controllers that are not voters at the start, for runs that change the voter set. */
  readonly joiners?: number;
  /** Whether controllers that are not voters request to become voters by themselves. */
  readonly autoJoin?: boolean;
  /**
   * Whether the voters come from the configuration instead of the log (`kraft.version` 0). Then no controller joins.
   */
  readonly isStatic?: boolean;
  /** Whether clocks may have an offset and drift. */
  readonly clockErrors: boolean;
  readonly slowDisks: boolean;
  /** Whether every sync of every machine takes the same time. */
  readonly equalDisks?: boolean;
  /** Snapshot and retention settings. Default: `NO_SNAPSHOTS`. */
  readonly habits?: StorageSettings;
  readonly plant: Plant;
  /** Returns the software version that a controller runs at its next start. Default: the current one. */
  readonly program?: ((host: string) => ControllerProgram) | undefined;
  /** The service that runs on each observer. Default: none. */
  readonly observerService?: ObserverService;
}

/** The controllers and observers of one cluster, with the quorum checkers attached. */
export class SimulatedQuorum {
  readonly clusterId: Uuid;
  readonly nodes: readonly ControllerNode[];
  readonly observers: readonly ObserverNode[];
  readonly checkers: QuorumCheckers;
  readonly isStatic: boolean;
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #firstVoters: readonly ControllerNode[];

  constructor(options: SimulatedQuorumOptions) {
    const { world, random, slowDisks, plant, program, habits = NO_SNAPSHOTS } = options;
    this.#world = world;
    this.#random = random;
    this.clusterId = options.clusterId ?? uuidFromBytes(random.bytes(16));
    this.checkers = createQuorumCheckers(world);
    const drawn = slowDisks ? { min: 1, max: 30 } : { min: 0.2, max: 3 };
    const syncLatencyMs = options.equalDisks === true ? { min: drawn.max, max: drawn.max } : drawn;
    const clocks = random.fork('clocks');
    const clockError = (): ClockError => (options.clockErrors ? drawClockError(clocks) : TRUE_CLOCK);
    const shared = { world, clusterId: this.clusterId, syncLatencyMs, habits, checkers: this.checkers };
    const { voters, joiners = 0, autoJoin = false, isStatic = false } = options;
    const ids = Array.from({ length: voters + joiners }, (_, index) => 101 + index);
    // A joiner, or a voter whose disk was replaced, can find the quorum only through bootstrap servers.
    const bootstrapServers = ids.map(controllerEndpoint);
    const requested = { controllers: bootstrapServers, ...(joiners > 0 && { bootstrapServers }) };
    const staticVoters = isStatic ? () => this.#firstVoters.map(({ asVoter }) => asVoter) : undefined;
    const controller = { ...shared, plant, program, autoJoin, staticVoters, ...requested };
    this.isStatic = isStatic;
    this.nodes = ids.map((nodeId) => new ControllerNode({ ...controller, nodeId, clockError: clockError() }));
    this.#firstVoters = this.nodes.slice(0, voters);
    this.observers = Array.from({ length: options.observers }, (_, index) => {
      const observer = { ...shared, nodeId: 201 + index, bootstrapServers, clockError: clockError() };
      return new ObserverNode({ ...observer, service: options.observerService });
    });
  }

  get machines(): readonly Machine[] {
    return [...this.nodes, ...this.observers].map(({ machine }) => machine);
  }

  /** The host of a controller that considers itself the Raft leader. */
  get leader(): string | undefined {
    return this.nodes.find(({ isLeading }) => isLeading)?.machine.host;
  }

  /** Creates a channel to the active controller for a client that never crashes, by default on the `outside` host. */
  channel(label: string, connector: Connector = this.#world.outside): ActiveControllerChannel {
    const { time, logger } = this.#world;
    const random = this.#random.fork(`channel ${label}`);
    return createActiveControllerChannel({
      platform: { clock: time.clock, timers: time.timers, random, logger },
      connector,
      metadataLog: { leader: () => ({ leaderId: undefined, epoch: 0 }), highWatermark: () => undefined },
      bootstrap: this.nodes.map(({ endpoint }) => endpoint),
    });
  }

  /** Formats the disks and starts every machine. `wait` advances virtual time until a disk is formatted. */
  async start(wait = (formatted: Promise<void>) => this.#world.time.resolve(formatted)): Promise<void> {
    const voters = this.#firstVoters.map(({ asVoter }) => asVoter);
    for (const node of this.nodes) {
      const isKnown = this.#firstVoters.includes(node) && !this.isStatic;
      await wait(node.format(isKnown ? { kind: 'initial', voters } : { kind: 'none' }));
    }
    for (const node of this.observers) await wait(node.format());
    for (const machine of this.machines) machine.start();
  }

  /** Returns the latest committed metadata image of any running controller. */
  image(): MetadataImage {
    let newest = emptyImage;
    for (const { machine, controller } of this.nodes) {
      const image = machine.isRunning ? controller?.committedImage() : undefined;
      if (image !== undefined && image.provenance.offset > newest.provenance.offset) newest = image;
    }
    return newest;
  }

  checkAfterEvent(): void {
    for (const node of this.nodes) node.checkLeadership();
  }

  /** Checks R3, R5 and R8 on the files and images of running nodes. With `isEnd`, also reads every snapshot. */
  checkState(isEnd = false): void {
    const logs = new Map<string, readonly BatchMark[]>();
    for (const node of [...this.nodes, ...this.observers]) {
      const marks = node.log();
      if (marks !== undefined) logs.set(node.machine.host, marks);
      node.checkSnapshots(isEnd);
    }
    checkLogMatching(this.#world, logs);
    for (const [host, image] of this.#images()) this.checkers.truth.checkImage(host, image);
  }

  /** Offset of the last record that is known to be committed. */
  get committedEnd(): number {
    return this.checkers.truth.image.provenance.offset;
  }

  /**
   * Checks L1, L2 and R5 after healing: there is one leader, and every node has all records up to `end`. Pass a
   * slightly earlier committed offset, because even an idle controller appends a record every half second.
   */
  checkConverged(end: number): void {
    const leaders = this.nodes.filter(({ isLeading }) => isLeading).map(({ nodeId }) => nodeId);
    if (leaders.length !== 1) {
      this.#world.report('L2 one leader after healing', `leaders: ${leaders.join(', ') || 'none'}`);
    }
    for (const [host, image] of this.#images()) {
      const { offset } = image.provenance;
      if (offset < end)
        this.#world.report('L1 progress after healing', `${host} is at offset ${offset}, expected ${end}`);
    }
    this.#checkVoters(end);
    this.checkState(true);
  }

  /** Checks R9: all logs have the same voter set at the committed offset `end`. */
  #checkVoters(end: number): void {
    const ruling = new Map<string, string>();
    for (const node of this.nodes) {
      if (!node.machine.isRunning || node.machine.decay.isCorrupt) continue;
      const last = node.votersOnDisk().findLast(({ offset }) => offset < end);
      // A log whose prefix was deleted in the meantime no longer has the voter set of that offset.
      if (last !== undefined) ruling.set(last.voters.map(voterName).toSorted().join(', '), node.machine.host);
    }
    if (ruling.size <= 1) return;
    const texts = [...ruling].map(([names, host]) => `${host}: ${names}`);
    this.#world.report('R9 voter changes', `the logs have different voter sets: ${texts.join('; ')}`);
  }

  *#images(): Iterable<readonly [host: string, image: MetadataImage]> {
    for (const { machine, controller } of this.nodes) {
      if (machine.isRunning && controller !== undefined) yield [machine.host, controller.committedImage()];
    }
    for (const node of this.observers) {
      const image = node.image();
      if (image !== undefined) yield [node.machine.host, image];
    }
  }
}
