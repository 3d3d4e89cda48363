import { updateFeaturesRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import {
  encodeMetadataRecord,
  METADATA_VERSION_FEATURE,
  METADATA_VERSION_MIN,
  SUPPORTED_FEATURES,
  type MetadataImage,
  type MetadataRecord,
  type SupportedFeature,
} from '@milena/metadata';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { ChoiceStream } from '../choices/choice-stream';
import type { Machine } from '../machine';
import type { World } from '../world';
import { callController } from './call-controller';

const ELR_FEATURE = 'eligible.leader.replicas.version';
const ZNODES_FEATURE = 'znodes.version';
/** A level that only the simulated new software version has. It enables nothing. */
const NEXT_METADATA_VERSION = METADATA_VERSION_MIN + 1;
const FINAL_LEVELS = [
  { name: METADATA_VERSION_FEATURE, level: NEXT_METADATA_VERSION },
  { name: ELR_FEATURE, level: 1 },
  { name: ZNODES_FEATURE, level: 2 },
] as const;
const OLD_FEATURES = SUPPORTED_FEATURES.filter(({ name }) => name !== ZNODES_FEATURE).map((each) =>
  each.name === ELR_FEATURE ? { ...each, maxLevel: 0 } : each,
);
const NEW_FEATURES = SUPPORTED_FEATURES.map((each) =>
  each.name === METADATA_VERSION_FEATURE ? { ...each, maxLevel: NEXT_METADATA_VERSION } : each,
);
const UPGRADED_WITHIN_MS = 8000;

/** Restarts a node with the new software version. `node` is the host of a controller or the id of a broker. */
interface UpgradeAction {
  readonly do: 'upgrade';
  readonly node: string;
}

/** A controller that is upgraded. */
interface UpgradedController {
  readonly machine: Machine;
  readonly controller: { committedImage(): MetadataImage } | undefined;
}

/**
 * A rolling upgrade. All nodes start with an old software version and old feature levels, and restart with the new
 * version one by one. Meanwhile an operator keeps trying to raise the levels, which must fail until every node supports
 * them. Checks U1: no node ever sees a feature level that it does not support.
 */
export class RollingUpgrade {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<UpgradeAction>;
  readonly #upgraded = new Set<string>();
  #stopped = false;
  #nodes: readonly UpgradedController[] = [];

  constructor(
    private readonly world: World,
    /** The ids of the brokers, which restart by themselves when `featuresOf` changes. */
    private readonly brokerIds: readonly number[],
  ) {
    this.#random = world.random.fork('rolling upgrade');
    this.#stream = world.choices.stream('upgrade');
  }

  /** Returns the features that a node supports at its next start. `node` is a controller's host or a broker's id. */
  featuresOf(node: string | number): readonly SupportedFeature[] {
    return this.#upgraded.has(`${node}`) ? NEW_FEATURES : OLD_FEATURES;
  }

  /** The bootstrap records that `storage format` writes for the first active controller. */
  get bootstrapRecords(): readonly Buffer[] {
    const level = {
      type: 'FeatureLevelRecord',
      name: METADATA_VERSION_FEATURE,
      featureLevel: METADATA_VERSION_MIN,
    } as const;
    return [Buffer.from(encodeMetadataRecord(level))];
  }

  /** Starts the upgrade. `nodes` are the controllers to check and restart. */
  start(controllers: ActiveControllerChannel, nodes: readonly UpgradedController[]): void {
    this.#nodes = nodes;
    if (this.#stream.isScripted) void this.#follow();
    else this.#draw();
    void this.#raise(controllers);
  }

  /** Upgrades all remaining nodes at once. */
  settle(): void {
    this.#stream.end();
    for (const node of this.#names) this.#upgrade(node);
  }

  /** Checks newly committed feature levels against the features of the registered brokers. */
  committed(records: readonly MetadataRecord[], after: MetadataImage): void {
    for (const record of records) {
      if (record.type !== 'FeatureLevelRecord') continue;
      for (const { id, features } of after.brokers()) this.#check(`broker ${id}`, features, after);
    }
  }

  /** Checks the feature levels in each running controller's image against what its software supports. */
  checkState(): void {
    for (const { machine, controller } of this.#nodes) {
      const seen = machine.isRunning ? controller?.committedImage() : undefined;
      if (seen !== undefined) this.#check(machine.host, this.featuresOf(machine.host), seen);
    }
  }

  /** Checks liveness: after healing and the upgrade, all feature levels have been raised. */
  checkEnded(image: MetadataImage): void {
    this.#stopped = true;
    for (const { name, level } of FINAL_LEVELS) {
      if (image.featureLevel(name) >= level) continue;
      this.world.report('L1 progress after healing', `${name} is at level ${image.featureLevel(name)}`);
    }
  }

  get #names(): readonly string[] {
    return [...this.#nodes.map(({ machine }) => machine.host), ...this.brokerIds.map((id) => `${id}`)];
  }

  #draw(): void {
    const random = this.world.random.fork('order of the upgrade');
    for (const node of this.#names) {
      const draw = (): UpgradeAction => ({ do: 'upgrade', node });
      this.#stream.after(random.below(UPGRADED_WITHIN_MS), draw, (action) => this.#upgrade(action.node));
    }
  }

  async #follow(): Promise<void> {
    for (;;) {
      const action = await this.#stream.next(
        () => Infinity,
        () => undefined,
      );
      if (action === undefined) return;
      this.#upgrade(action.node);
    }
  }

  #upgrade(node: string): void {
    if (this.#upgraded.has(node)) return;
    const machine = this.#nodes.find((each) => each.machine.host === node)?.machine;
    // Stop the old process first, so that its image is only ever checked against the old features.
    const wasRunning = machine?.isRunning === true;
    machine?.crash('keep');
    this.#upgraded.add(node);
    if (wasRunning) machine?.start();
  }

  async #raise(controllers: ActiveControllerChannel): Promise<void> {
    const { world } = this;
    for (let next = 0; next < FINAL_LEVELS.length && !this.#stopped;) {
      await sleep(world.time.timers, this.#random.below(500));
      const update = FINAL_LEVELS[next];
      if (update === undefined) return;
      const outcome = await callController(controllers, updateFeaturesRpc, {
        principal: 'User:simulation',
        updates: [{ ...update, upgradeType: 'UPGRADE' }],
        validateOnly: false,
        timeoutMs: 2000,
      });
      if (!outcome.hasResponse) continue;
      if (outcome.response.result.ok) next += 1;
      else world.mark('a level was rejected because some node did not know it');
    }
  }

  #check(node: string, features: readonly SupportedFeature[], image: MetadataImage): void {
    for (const [name, level] of image.features()) {
      const range = features.find((feature) => feature.name === name);
      if (range !== undefined && level <= range.maxLevel) continue;
      this.world.report('U1 no unsupported feature level', `${node} does not support level ${level} of ${name}`);
    }
  }
}
