import type { EffectiveServerConfig } from '@milena/config-schema';
import type { Platform } from '@milena/platform';
import type { UploadPacer } from '@milena/remote-log';
import { Throttler } from '@milena/replica-manager';

/** Paces all uploads of a broker: they yield to the event loop after each piece, for as long as the rate limit requires. */
export class UploadThrottle implements UploadPacer {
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

  /** Each upload sends a piece at least every second, even if all of them run. */
  pieceBytesMax(): number {
    return Math.ceil(this.#rate / this.server().number('remote.log.manager.copier.thread.pool.size'));
  }

  pause(bytes: number): Promise<boolean> {
    return this.#throttler.pause(bytes);
  }

  close(): void {
    this.#throttler.close();
  }
}
