import type { EffectiveServerConfig } from '@milena/config-schema';
import type { Platform } from '@milena/platform';
import type { UploadPacer } from '@milena/remote-log';
import { Throttler } from '@milena/replica-manager';

/** Spreading never makes an upload slower than this, so that a small segment is uploaded at once. */
const SPREAD_BYTES_PER_MS_MIN = 4 * 1024;

/** What decides how fast one upload should be. */
export interface UploadDemand {
  /** The size of the partition's records that are due for upload. */
  readonly backlogBytes: number;
  /** Whether other work waits for this upload to end. */
  readonly isBlocking: () => boolean;
}

/**
 * Paces the uploads of a broker. A segment that is sent at full speed takes the CPU and the network from producers for
 * that time. So an upload runs at the rate at which the partition's backlog takes half the task interval, the time that
 * a segment waits on average in Kafka. A larger backlog thus raises the rate by itself. The configured rate limit applies
 * on top, to all uploads together.
 */
export class UploadThrottle {
  readonly #throttler: Throttler;

  constructor(
    platform: Pick<Platform, 'clock' | 'timers'>,
    private readonly server: () => EffectiveServerConfig,
  ) {
    this.#throttler = new Throttler({ ...platform, bytesPerSecondMax: () => (this.isRateLimited ? this.#rate : -1) });
  }

  get #rate(): number {
    return this.server().number('remote.log.manager.copy.max.bytes.per.second');
  }

  get isRateLimited(): boolean {
    return this.#rate < Number.MAX_SAFE_INTEGER;
  }

  /** Returns the pacer of one upload. It yields to the event loop before each piece that is sent. */
  pacer({ backlogBytes, isBlocking }: UploadDemand): UploadPacer {
    const spreadMs = this.server().number('remote.log.manager.task.interval.ms') / 2;
    // Every byte is transferred twice.
    const bytesPerMs = Math.max(SPREAD_BYTES_PER_MS_MIN, (2 * backlogBytes) / spreadMs);
    return {
      // Each upload sends a piece at least every second, even if all of them run.
      pieceBytesMax: () => Math.ceil(this.#rate / this.server().number('remote.log.manager.copier.thread.pool.size')),
      pause: async (bytes, direction) => {
        const restMs = isBlocking() ? 0 : Math.floor(bytes / bytesPerMs);
        if (restMs > 0 && !(await this.#throttler.sleep(restMs))) return false;
        return direction === 'read-back' || this.#throttler.pause(bytes);
      },
    };
  }

  /** Applies only the rate limit. Resolves to false if the broker stops. */
  pause(bytes: number): Promise<boolean> {
    return this.#throttler.pause(bytes);
  }

  close(): void {
    this.#throttler.close();
  }
}
