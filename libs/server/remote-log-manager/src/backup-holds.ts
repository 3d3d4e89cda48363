import type { Uuid } from '@milena/model';

/** The port through which the backup postpones deletions in the object store (decision 99). `cluster-backup` implements it. */
export interface BackupHolds {
  /** Is called for objects that the current image no longer refers to. The result tells whether they must still stay. */
  holdGarbage(): () => boolean;
  /** Whether the objects of a deleted topic must stay, so that it can be restored. */
  holdsDeletedTopic(topicId: Uuid): boolean;
}
