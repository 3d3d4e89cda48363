import type { GroupConfigs } from '@milena/coordinator-runtime';
import { configBoolean } from '@milena/model';
import type { Isolation } from '@milena/replica-manager';
import type { SharePartitionLimits } from '@milena/share-partitions';

/** The record delivery configuration of a share group. */
export interface ShareRecordSettings extends SharePartitionLimits {
  /** `share.record.lock.duration.ms` */
  readonly lockMs: number;
  /** `share.isolation.level` */
  readonly isolation: Isolation;
  /** `share.renew.acknowledge.enable` */
  readonly canRenew: boolean;
  /** `share.auto.offset.reset`. A number is a `by_duration` value in ms before now. */
  readonly beginsAt: 'earliest' | 'latest' | number;
}

/** Reads the current record delivery configuration of a share group. */
export function shareRecordSettings(configs: GroupConfigs, groupId: string): ShareRecordSettings {
  return {
    deliveriesMax: configs.number(groupId, 'share.delivery.count.limit'),
    locksMax: configs.number(groupId, 'share.partition.max.record.locks'),
    lockMs: configs.number(groupId, 'share.record.lock.duration.ms'),
    isolation: configs.own(groupId, 'share.isolation.level') === 'read_committed' ? 'committed' : 'uncommitted',
    canRenew: configBoolean(configs.own(groupId, 'share.renew.acknowledge.enable')) !== false,
    beginsAt: beginning(configs.own(groupId, 'share.auto.offset.reset') ?? 'latest'),
  };
}

/** Days, hours, minutes and seconds in milliseconds. */
const UNITS_MS = [86_400_000, 3_600_000, 60_000, 1_000];

function beginning(reset: string): ShareRecordSettings['beginsAt'] {
  const duration = /^by_duration:P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/i.exec(reset);
  if (duration === null) return reset.toLowerCase() === 'earliest' ? 'earliest' : 'latest';
  return UNITS_MS.reduce((sum, unitMs, index) => sum + unitMs * Number(duration[index + 1] ?? 0), 0);
}
