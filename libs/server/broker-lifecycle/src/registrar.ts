import type { Result } from '@milena/model';

/** Makes a broker known to its cluster: to the active controller, or in ZooKeeper mode to ZooKeeper. */
export interface Registrar {
  /**
   * Registers the broker, for as long as it takes; `formerEpoch` is that of the registration which is over. Resolves to the
   * broker epoch, to a failure when the cluster refuses this broker for good, to undefined when closed meanwhile.
   */
  register(formerEpoch?: number): Promise<Result<number> | undefined>;
  /** Ends what was begun; resolves when others can know that the broker is gone, where that is for the registrar to tell. */
  close(): Promise<void>;
}
