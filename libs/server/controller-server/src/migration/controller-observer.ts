import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { Failure } from '@milena/model';
import type { TraceContext } from '@milena/platform';

/** One batch of the metadata log as a change of the image. `delta.base` is the image before the batch. */
export interface ObservedChange {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
  /** The trace of the request or event that caused the change. */
  readonly trace?: TraceContext;
}

/** Follows the active controller. The migration driver uses it to write every change to ZooKeeper. */
export interface ControllerObserver {
  /** The controller has become active. Its abort and bootstrap records, if any, are appended but not committed yet. */
  onActive(epoch: number): void;
  /** Called for every batch that commits while the controller is active, also inside a metadata transaction. */
  onCommitted(change: ObservedChange): void;
  onResigned(): void;
  /** Resolves to whether ZooKeeper gets every change up to the committed `offset` in time, and during this leadership. */
  waitUntilWritten(offset: number, timeoutMs: number): Promise<boolean>;
  /** Called before every append in state MIGRATION. An error rejects the change, as one that ZooKeeper cannot hold. */
  changeError(change: ObservedChange): Failure | undefined;
}
