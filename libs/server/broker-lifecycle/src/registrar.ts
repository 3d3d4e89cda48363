import type { Result } from '@milena/model';

/** Registers a broker with the active controller or, in ZooKeeper mode, with ZooKeeper. */
export interface Registrar {
  /**
   * Registers the broker, retrying as needed. `formerEpoch` is the broker epoch of its expired registration, if any.
   * Resolves to the new broker epoch, to a failure if the cluster permanently rejects the broker, or to undefined if
   * the registrar was closed first.
   */
  register(formerEpoch?: number): Promise<Result<number> | undefined>;
  /** Cancels a registration in progress. If the registrar also deregisters the broker, resolves once that is done. */
  close(): Promise<void>;
}
