import type { VoterEntry } from '@milena/record-batch';
import type { World } from '../world';

/** The RPCs that a leader counts as contact from a follower. */
const FETCH_METHODS = /raft\.v1\.RaftService\/Fetch(Snapshot)?$/;
/** 1.5 fetch timeouts (check-quorum, KIP-853), plus the time by which the leader's timer may be late. */
const CHECK_QUORUM_TIMEOUT_MS = 3000 + 600;

/** The cached result of checking a leader. It is valid until `holdsUntilMs`, because later fetches cannot undo it. */
interface LeaderCheck {
  readonly sinceMs: number;
  readonly voters: readonly VoterEntry[];
  readonly holdsUntilMs: number;
}

/**
 * Checks R12: a leader resigns if no majority has fetched from it within its timeout. Otherwise it would serve requests
 * from stale state.
 */
export class CheckQuorum {
  /** Delivery time of each follower's last fetch, by leader host and follower host. */
  readonly #fetches = new Map<string, Map<string, number>>();
  /** The last check of each leader, by host. */
  readonly #lastChecks = new Map<string, LeaderCheck>();

  constructor(private readonly world: World) {
    world.onDelivery(({ from, to, method }) => {
      if (!FETCH_METHODS.test(method)) return;
      let fetches = this.#fetches.get(to);
      if (fetches === undefined) this.#fetches.set(to, (fetches = new Map()));
      fetches.set(from, world.time.nowMs());
    });
  }

  /** Checks `host`, the leader of `voters`. Since `sinceMs` it has been leader, with no pause and no disk stall. */
  leads(host: string, sinceMs: number, voters: readonly VoterEntry[]): void {
    const nowMs = this.world.time.nowMs();
    if (nowMs - sinceMs < CHECK_QUORUM_TIMEOUT_MS) return;
    const look = this.#lastChecks.get(host);
    if (look?.sinceMs === sinceMs && look.voters === voters && nowMs <= look.holdsUntilMs) return;
    const hosts = voters.map(({ endpoints }) => endpoints[0]?.host);
    const needed = Math.floor(voters.length / 2) + (hosts.includes(host) ? 0 : 1);
    if (needed === 0) return;
    const contacts = [...(this.#fetches.get(host) ?? [])]
      .flatMap(([from, atMs]) => (from !== host && hosts.includes(from) ? [atMs] : []))
      .sort((left, right) => right - left);
    const lastMs = Math.max(sinceMs, contacts[needed - 1] ?? 0);
    // A clock that runs 10% slow lengthens the timeout accordingly.
    const holdsUntilMs = lastMs + CHECK_QUORUM_TIMEOUT_MS * 1.12;
    this.#lastChecks.set(host, { sinceMs, voters, holdsUntilMs });
    if (nowMs <= holdsUntilMs) return;
    this.world.report(
      'R12 check quorum',
      `${host} is still leader although no majority has fetched from it for ${Math.round(nowMs - lastMs)} ms`,
    );
  }
}
