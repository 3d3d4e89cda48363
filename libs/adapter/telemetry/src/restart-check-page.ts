import { setTimeout as sleep } from 'node:timers/promises';

/** Minimum time between the end of a check and the start of the next. */
const PAUSE_MS = 250;
/** Maximum number of requests that wait for the same check. */
const WAITING_MAX = 1_000;

/** A response of `/restart-check`. All requests that waited for the same check share the buffer. */
export interface RestartCheckPage {
  readonly status: 200 | 503;
  readonly json: Buffer;
}

/**
 * Returns a function that serves one request for `/restart-check`; it never rejects. A check queries other nodes and
 * scans partitions, and the endpoint needs no authentication, so only one check runs at a time and concurrent requests
 * share it. Results are not cached: each request gets a check that began after the request arrived.
 */
export function createRestartCheckPage(
  check: () => Promise<{ readonly safe: boolean }>,
): () => Promise<RestartCheckPage> {
  const busy = page(notSafe('too many concurrent restart checks'));
  let idle: Promise<unknown> = Promise.resolve();
  let next: Promise<RestartCheckPage> | undefined;
  let waiting = 0;

  async function run(): Promise<RestartCheckPage> {
    next = undefined;
    waiting = 0;
    try {
      return page(await check());
    } catch (error) {
      return page(notSafe(`failed to run the restart check: ${String(error)}`));
    }
  }

  return () => {
    if (waiting >= WAITING_MAX) return Promise.resolve(busy);
    waiting += 1;
    if (next === undefined) {
      next = idle.then(run);
      idle = next.then(() => sleep(PAUSE_MS, undefined, { ref: false }));
    }
    return next;
  };
}

function notSafe(reason: string) {
  return { safe: false, reasons: [reason], warnings: [] };
}

function page(result: { readonly safe: boolean }): RestartCheckPage {
  return { status: result.safe ? 200 : 503, json: Buffer.from(`${JSON.stringify(result)}\n`) };
}
