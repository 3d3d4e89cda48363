import type { World } from '../world';

/** Grace period for a controller to learn that it lost leadership: earlier commits are delivered to it first. */
const RESIGN_GRACE_MS = 50;

/** Checks C1: a controller is active only while its node is the Raft leader. */
export class SingleActiveController {
  /** By host: when its controller was first seen active without being leader. */
  readonly #since = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** Checks a running node after an event. It has had no pause and no disk stall since `worksSinceMs`. */
  check(host: string, isActive: boolean, isLeading: boolean, worksSinceMs: number): void {
    if (!isActive || isLeading) return void this.#since.delete(host);
    const nowMs = this.world.time.nowMs();
    const sinceMs = this.#since.get(host) ?? nowMs;
    this.#since.set(host, sinceMs);
    const lastedMs = nowMs - Math.max(sinceMs, worksSinceMs);
    if (lastedMs <= RESIGN_GRACE_MS) return;
    this.world.report(
      'C1 one active controller',
      `${host} is active for ${Math.round(lastedMs)} ms without being leader`,
    );
  }
}
