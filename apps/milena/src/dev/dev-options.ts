import type { DevGroup } from './dev-kinds';
import type { DevHosts } from './dev-listeners';

/** The name of the link that `milena dev --mirror` creates. */
export const DEV_LINK = 'dev';

export interface DevOptions extends Readonly<Record<DevGroup, number>>, DevHosts {
  /** Absolute path of the data directory. */
  readonly data: string;
  readonly anyPort: boolean;
  readonly secure?: true;
  readonly json: boolean;
  /** Produce to and consume from example topics while the cluster runs. */
  readonly demo: boolean;
  /** Enable tiered storage, with a directory below `data` as the object store. */
  readonly tiered: boolean;
  /** The brokers of a cluster whose `topics` to mirror, as `host:port,...`. */
  readonly mirror?: string;
  readonly topics?: readonly string[];
  /** The record timestamp at which the mirror begins, in milliseconds since 1970. */
  readonly since?: number;
  /** Path of the client properties for the cluster of `mirror`. */
  readonly sourceConfig?: string;
  /** Path of a seed file of `milena-kafka`. */
  readonly seed?: string;
  /** Config overrides for every node, as `key=value`. */
  readonly set: readonly string[];
}
