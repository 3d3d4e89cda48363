import { Waiters, type Timers } from '@milena/platform';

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
  const waiting = new Waiters();
  return {
    async passed() {
      if (!isOpen && !(await waiting.wait(timers, WAIT_MS))) throw new Error('the broker is not ready');
    },
    open() {
      isOpen = true;
      waiting.wake();
    },
  };
}
