import type { Timers } from '@milena/platform';
import type { ClientConnection } from '../client-connection';

/**
 * Maximum number of tracked members per connection, more than any client uses. Beyond it the oldest, which have long
 * since left, are dropped.
 */
const MEMBERS_MAX = 100;

interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

interface Watched {
  readonly leave: () => Promise<unknown>;
  /** The tracked members of the connection on which this member last sent a request. */
  among: Set<string>;
}

const keyOf = ({ groupId, memberId }: Member): string => JSON.stringify([groupId, memberId]);

/**
 * Removes members from their groups when their connection has been closed for `group.disconnected.member.timeout.ms`.
 * Otherwise a consumer that is killed and restarted would wait a session timeout for its own partitions.
 */
export class DisconnectedMembers {
  readonly #watched = new Map<string, Watched>();
  readonly #byConnection = new WeakMap<AbortSignal, Set<string>>();

  constructor(
    private readonly timers: Timers,
    /** Time from the close of a connection to the removal of its members; negative to disable the removal. */
    private readonly timeoutMs: number,
  ) {}

  /**
   * Starts tracking a dynamic member that has joined. `leave` removes it from its group, and must be harmless if it has
   * already left.
   */
  joined(member: Member, connection: ClientConnection, leave: Watched['leave']): void {
    if (this.timeoutMs < 0) return;
    if (!this.#watched.has(keyOf(member))) this.#watched.set(keyOf(member), { leave, among: new Set() });
    this.recordActivity(member, connection);
  }

  recordActivity(member: Member, { closed }: ClientConnection): void {
    if (this.#watched.size === 0) return;
    const key = keyOf(member);
    const watched = this.#watched.get(key);
    if (watched === undefined) return;
    watched.among.delete(key);
    watched.among = this.#membersOf(closed).add(key);
    if (watched.among.size > MEMBERS_MAX) this.#forget([...watched.among][0] ?? key);
  }

  #membersOf(closed: AbortSignal): Set<string> {
    const known = this.#byConnection.get(closed);
    if (known !== undefined) return known;
    const members = new Set<string>();
    this.#byConnection.set(closed, members);
    const letGo = (): void => {
      this.#byConnection.delete(closed);
      for (const key of members) void this.#forget(key)?.leave();
    };
    const wait = (): void => void this.timers.after(this.timeoutMs, letGo);
    if (closed.aborted) wait();
    else closed.addEventListener('abort', wait, { once: true });
    return members;
  }

  #forget(key: string): Watched | undefined {
    const watched = this.#watched.get(key);
    watched?.among.delete(key);
    this.#watched.delete(key);
    return watched;
  }
}
