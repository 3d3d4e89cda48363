import type { World } from '../../world';

/** The member that owns a partition. */
interface Owner {
  readonly memberId: string;
  readonly sinceMs: number;
  /** Virtual time until which no other member may be assigned the partition, unless the owner revokes it. */
  untilMs: number;
}

/**
 * Tracks partition ownership from the coordinator's responses. G1: a partition is not assigned while another member
 * owns it and that member's session may still be valid. G2: no member commits to a partition that another owns.
 */
export class PartitionOwners {
  readonly #owners = new Map<number, Owner>();

  constructor(
    private readonly world: World,
    private readonly group: string,
  ) {}

  /** Number of partitions that have an owner. */
  get count(): number {
    return this.#owners.size;
  }

  /** Records that a member owns a partition exclusively until `untilMs`. Returns true if it is a new owner. */
  has(memberId: string, partition: number, untilMs: number): boolean {
    const nowMs = this.world.time.nowMs();
    const owner = this.#owners.get(partition);
    if (owner?.memberId === memberId) {
      owner.untilMs = Math.max(owner.untilMs, untilMs);
      return false;
    }
    if (owner !== undefined && owner.untilMs > nowMs) {
      const text = `${this.group}: ${memberId} is assigned partition ${partition}, which ${owner.memberId} owns`;
      this.world.report('G1 one owner of a partition', text);
    } else if (owner !== undefined) this.world.mark('a partition was taken from a silent member');
    this.#owners.set(partition, { memberId, sinceMs: nowMs, untilMs });
    return true;
  }

  /** Records that a member has revoked a partition or has crashed. */
  revoked(memberId: string, partition: number): void {
    if (this.#owners.get(partition)?.memberId === memberId) this.#owners.delete(partition);
  }

  /** Checks a successful commit that a member sent at `requestedMs`. */
  committed(memberId: string, partition: number, requestedMs: number): void {
    const owner = this.#owners.get(partition);
    if (owner === undefined || owner.memberId === memberId || owner.sinceMs > requestedMs) return;
    // The owner's session may have expired, and a since deposed coordinator may have assigned the partition to this
    // member.
    if (owner.untilMs <= this.world.time.nowMs()) return;
    const text = `${this.group}: ${memberId} commits to partition ${partition}, which ${owner.memberId} owns`;
    this.world.report('G2 former members commit nothing', text);
  }
}
