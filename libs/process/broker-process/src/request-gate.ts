import type { Timers } from '@milena/platform';

/** How long a request may wait for the broker to be ready. */
const WAIT_MS = 1_000;

/** Delays requests until the broker is ready to serve them. */
export interface RequestGate {
  /** Resolves when the gate is open. Rejects after one second, so that the client tries another broker. */
  passed(): Promise<void>;
  open(): void;
}

export function createRequestGate(timers: Timers): RequestGate {
  let isOpen = false;
  const waiting = new Set<() => void>();
  return {
    passed() {
      if (isOpen) return Promise.resolve();
      return new Promise((resolve, reject) => {
        const timer = timers.after(WAIT_MS, () => {
          waiting.delete(pass);
          reject(new Error('the broker is not ready'));
        });
        const pass = (): void => {
          timer.cancel();
          resolve();
        };
        waiting.add(pass);
      });
    },
    open() {
      isOpen = true;
      for (const pass of waiting) pass();
      waiting.clear();
    },
  };
}
