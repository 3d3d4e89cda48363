import type { Timers } from '@milena/platform';
import type { ClientConnection } from '../client-connection';

/** More than any client has on one connection; beyond them the oldest, which have long left, are forgotten. */
const MEMBERS_MAX = 100;

interface Member {
  readonly groupId: string;
  readonly memberId: string;
}

interface Watched {
  readonly leave: () => Promise<unknown>;
  /** The members of the connection it was last heard on. */
  among: Set<string>;
}

const keyOf = ({ groupId, memberId }: Member): string => JSON.stringify([groupId, memberId]);

/**
 * Says goodbye for members whose connection has closed (`group.disconnected.member.timeout.ms`): a program that was ended with
 * Ctrl-C and started again would otherwise wait a session for its own partitions.
 */
export class DisconnectedMembers {
  readonly #watched = new Map<string, Watched>();
  readonly #byConnection = new WeakMap<AbortSignal, Set<string>>();

  constructor(
    private readonly timers: Timers,
    /** Negative for never. */
    private readonly timeoutMs: number,
  ) {}

  /** A member that is not static has joined; `leave` takes it out, and does no harm when it is gone. */
  joined(member: Member, connection: ClientConnection, leave: Watched['leave']): void {
    if (this.timeoutMs < 0) return;
    if (!this.#watched.has(keyOf(member))) this.#watched.set(keyOf(member), { leave, among: new Set() });
    this.heard(member, connection);
  }

  heard(member: Member, { closed }: ClientConnection): void {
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
