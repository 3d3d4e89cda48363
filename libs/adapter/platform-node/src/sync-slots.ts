import { fstatSync } from 'node:fs';
import { ConcurrencyLimiter } from '@milena/platform';

/** Concurrent syncs per device: a quarter of the thread pool of a broker. */
const SYNCS_PER_DEVICE_MAX = 4;

/**
 * Limits the threads of libuv's pool that the syncs of one device occupy, so that a stalled disk leaves threads for the
 * other disks. Further syncs of that device wait in arrival order.
 */
export class SyncSlots {
  readonly #byDevice = new Map<number, ConcurrencyLimiter>();

  /** Runs `sync` once the device that holds the open file `descriptor` has a free slot. */
  run(descriptor: number, sync: () => Promise<void>): Promise<void> {
    const { dev } = fstatSync(descriptor);
    const slots = this.#byDevice.get(dev) ?? new ConcurrencyLimiter(() => SYNCS_PER_DEVICE_MAX);
    this.#byDevice.set(dev, slots);
    return slots.run(sync);
  }
}
