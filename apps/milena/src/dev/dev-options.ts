import type { DevGroup } from './dev-kinds';

export interface DevOptions extends Readonly<Record<DevGroup, number>> {
  /** Absolute path of the data directory. */
  readonly data: string;
  readonly anyPort: boolean;
  readonly secure?: true;
  readonly json: boolean;
  /** Produce to and consume from example topics while the cluster runs. */
  readonly demo: boolean;
  /** Enable tiered storage, with a directory below `data` as the object store. */
  readonly tiered: boolean;
  /** Config overrides for every node, as `key=value`. */
  readonly set: readonly string[];
}
