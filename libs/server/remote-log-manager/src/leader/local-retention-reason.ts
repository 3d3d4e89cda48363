import type { UploadBlocker } from '@milena/replica-manager';
import type { LocalRetentionReason } from '../remote-log-status';
import type { FailingState } from '../store/observed-store';
import type { StoreOwnership } from '../store/store-ownership';

/** What a leader knows about its uploads. */
export interface UploadFacts {
  /** Why the log has nothing to upload; undefined if it has something. */
  readonly blocker: Exclude<UploadBlocker, 'not-leader'> | undefined;
  readonly ownership: Pick<StoreOwnership, 'state'>;
  /** How the requests of this broker fail, for any partition. */
  readonly storeFailure: FailingState | undefined;
  /** How the last upload or commit of this partition failed. */
  readonly lastFailure: LocalRetentionReason | undefined;
  readonly isUploading: boolean;
  readonly isRateLimited: boolean;
  readonly isRetentionPaused: boolean;
  /** Whether the local log still has records that are uploaded. */
  readonly hasUploadedSegment: boolean;
  /** Whether the last sweep has missed objects of committed segments. */
  readonly lacksSegments: boolean;
}

/** Returns the one reason that an operator should look at first. It stays the same while an upload is retried. */
export function localRetentionReason(facts: UploadFacts): LocalRetentionReason {
  const { blocker, ownership, storeFailure, lastFailure } = facts;
  const { state } = ownership;
  if (state === 'owner-missing' || state === 'diverged' || state === 'not-shared' || state === 'read-only')
    return state;
  if (state === 'foreign-owner' || state === 'awaiting-restore') return 'foreign-owner';
  if (blocker === 'active-segment' && facts.hasUploadedSegment) {
    if (facts.lacksSegments) return 'remote-corruption';
    return facts.isRetentionPaused ? 'retention-paused' : 'within-local-retention';
  }
  if (blocker !== undefined) return blocker;
  if (state === 'unverified') return `store-${storeFailure ?? 'unreachable'}`;
  if (lastFailure !== undefined && lastFailure !== 'queued') return lastFailure;
  if (storeFailure !== undefined) return `store-${storeFailure}`;
  if (facts.isUploading) return facts.isRateLimited ? 'rate-limited' : 'uploading';
  return 'queued';
}
