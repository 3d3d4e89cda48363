import type { Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';

/** Registers a broker with the active controller or, in ZooKeeper mode, with ZooKeeper. */
export interface Registrar {
  /**
   * Registers the broker, retrying as needed. `formerEpoch` is the broker epoch of its expired registration, if any.
   * Resolves to the new broker epoch, to a failure if the cluster permanently rejects the broker, or to undefined if
   * the registrar was closed first. `trace` returns the trace context for the next attempt.
   */
  register(formerEpoch?: number, trace?: () => TraceContext | undefined): Promise<Result<number> | undefined>;
  /** Cancels a registration in progress. If the registrar also deregisters the broker, resolves once that is done. */
  close(): Promise<void>;
}
