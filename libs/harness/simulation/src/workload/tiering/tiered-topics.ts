import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';

type Configs = Readonly<Record<string, string>>;

/** What the leaders of a topic do: upload, only retain what is uploaded (KIP-950), or delete the remote log. */
export type TieringMode = 'tiered' | 'read-only' | 'disabled';

/** The configs of a tiered topic. */
export interface TieredConfigs {
  /** The configs that never change. */
  readonly fixed: Configs;
  /** The configs that switch the topic to a mode. It is created as `tiered`. */
  readonly modes: Readonly<Record<TieringMode, Configs>>;
}

const AS_TOTAL_RETENTION = { 'local.retention.ms': '-2', 'local.retention.bytes': '-2' };

/** Chooses the segment size and the retention of a tiered topic. A segment has a few batches, and a few stay on disk. */
export function drawTieredConfigs(world: World, topic: string): TieredConfigs {
  const random = world.random.fork(`configs of ${topic}`);
  const draw = (key: string, values: readonly number[]): Configs => {
    const value = world.choices.setting(`${key} of ${topic}`, pickOne(random, values), values.slice(0, 1));
    return value === -1 ? {} : { [key]: `${value}` };
  };
  const localBytes = draw('local.retention.bytes', [1, 1, 1_500, -1]);
  const localMs = draw('local.retention.ms', 'local.retention.bytes' in localBytes ? [-1, 500] : [1, 1_000]);
  const mode = (isEnabled: boolean, isCopying: boolean): Configs => ({
    'remote.storage.enable': `${isEnabled}`,
    'remote.log.copy.disable': `${isEnabled && !isCopying}`,
    'remote.log.delete.on.disable': `${!isEnabled}`,
    ...AS_TOTAL_RETENTION,
    ...(isCopying && { ...localBytes, ...localMs }),
  });
  return {
    fixed: {
      'remote.upload.interval.ms': '700',
      ...draw('segment.ms', [500, 250, 900]),
      ...draw('retention.ms', [-1, -1, -1, 2_500, 5_000]),
      ...draw('retention.bytes', [-1, -1, -1, 2_000, 6_000]),
    },
    modes: { tiered: mode(true, true), 'read-only': mode(true, false), disabled: mode(false, false) },
  };
}
