import type { MetadataRecord } from '@milena/metadata';
import { testUuid } from './gateway-fixture';

/** Returns the record that completes a recovery point. */
export function recoveryPoint(timeMs: number): MetadataRecord {
  const claim = { storageId: testUuid(7), generation: 1, ownerTag: '', heartbeat: '', previousHeartbeat: '' };
  const recoveryPoints = { begun: 1, round: 1, complete: 1, timeMs };
  return { type: 'RemoteStorageRecord', ...claim, isRetentionPaused: false, recoveryPoints };
}
