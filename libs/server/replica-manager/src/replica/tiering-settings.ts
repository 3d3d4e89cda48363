import type { EffectiveServerConfig, TopicConfig } from '@milena/config-schema';
import type { LogConfig } from '@milena/log-store';

type RetentionLimits = Pick<LogConfig, 'retentionMs' | 'retentionBytes'>;

/** `local.retention.ms` and `local.retention.bytes` with this value follow the total retention. */
const AS_TOTAL_RETENTION = -2;

/** The configuration of a topic with `remote.storage.enable=true`. A limit is undefined if there is none. */
export interface TieringSettings {
  /** `local.retention.ms` and `local.retention.bytes`. */
  readonly localRetention: RetentionLimits;
  /** `remote.log.copy.disable`. */
  readonly isCopyDisabled: boolean;
  /** `remote.copy.lag.ms` and `remote.copy.lag.bytes`: a closed segment is uploaded when it reaches either (KIP-1241). */
  readonly copyLagMs: number | undefined;
  readonly copyLagBytes: number | undefined;
  /** `remote.upload.interval.ms`. */
  readonly uploadIntervalMs: number | undefined;
  /** `follower.fetch.last.tiered.offset.enable`. */
  readonly startsAtRemoteEnd: boolean;
}

/** Resolves the settings of a tiered topic whose total retention is `total`. */
export function tieringSettings(
  config: TopicConfig,
  server: EffectiveServerConfig,
  total: RetentionLimits,
): TieringSettings {
  const local = (value: number, totalLimit: number | undefined): number | undefined =>
    value === AS_TOTAL_RETENTION ? totalLimit : orElse(value, undefined);
  const localRetention = {
    retentionMs: local(config.number('local.retention.ms'), total.retentionMs),
    retentionBytes: local(config.number('local.retention.bytes'), total.retentionBytes),
  };
  return {
    localRetention,
    isCopyDisabled: config.boolean('remote.log.copy.disable'),
    copyLagMs: orElse(config.number('remote.copy.lag.ms'), localRetention.retentionMs),
    copyLagBytes: orElse(config.number('remote.copy.lag.bytes'), localRetention.retentionBytes),
    uploadIntervalMs: orElse(config.number('remote.upload.interval.ms'), undefined),
    startsAtRemoteEnd: server.boolean('follower.fetch.last.tiered.offset.enable'),
  };
}

function orElse(value: number, ifNegative: number | undefined): number | undefined {
  return value < 0 ? ifNegative : value;
}
