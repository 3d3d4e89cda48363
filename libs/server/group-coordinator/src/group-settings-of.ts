import type { ServerConfig } from '@milena/config-schema';
import type { AssignorName, GroupSettings } from '@milena/groups';

const MINUTE_MS = 60_000;

/** Reads the group coordinator settings from the broker configuration. */
export function groupSettingsOf(server: ServerConfig): GroupSettings {
  const migration = server.string('group.consumer.migration.policy');
  return {
    initialRebalanceDelayMs: Math.max(0, server.number('group.initial.rebalance.delay.ms')),
    sessionTimeoutMinMs: Math.max(0, server.number('group.min.session.timeout.ms')),
    sessionTimeoutMaxMs: server.number('group.max.session.timeout.ms'),
    membersMax: server.number('group.max.size'),
    offsetMetadataMax: server.number('offset.metadata.max.bytes'),
    offsetsRetentionMs: server.number('offsets.retention.minutes') * MINUTE_MS,
    retentionCheckMs: server.number('offsets.retention.check.interval.ms'),
    consumerGroups: {
      membersMax: server.number('group.consumer.max.size'),
      // Config validation accepts no other assignor names.
      assignors: server.list('group.consumer.assignors') as readonly AssignorName[],
      canUpgrade: migration === 'upgrade' || migration === 'bidirectional',
      canDowngrade: migration === 'downgrade' || migration === 'bidirectional',
      patternRefreshMs: server.number('group.consumer.regex.refresh.interval.ms'),
    },
    streamsGroups: { membersMax: server.number('group.streams.max.size') },
  };
}
