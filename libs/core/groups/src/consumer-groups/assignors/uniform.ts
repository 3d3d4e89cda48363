import type { Partitions } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import { subscribersByTopic, type Assignment, type AssignorInput } from './assignor';

/** Maximum number of balancing rounds. With overlapping subscriptions, one round can enable moves in the next. */
const ROUNDS_MAX = 100;

/** One member's assignment while it is being computed. */
interface MemberLoad {
  readonly memberId: string;
  /** Partitions retained from the previous assignment. */
  readonly retained: Map<Uuid, Set<number>>;
  /** Newly assigned partitions. Balancing moves these first, because no member has started to consume them. */
  readonly given: Map<Uuid, Set<number>>;
  load: number;
}

/** Topics that have the same subscribers, so that any of their partitions may go to any of those members. */
interface Pool {
  readonly topicIds: readonly Uuid[];
  readonly readers: readonly MemberLoad[];
}

/**
 * The uniform assignor: no member has two more partitions than another member that could take one of them. Members keep
 * their partitions where possible. Not rack-aware.
 */
export function uniformAssignment(input: AssignorInput): Assignment {
  const shares = input.members.map(({ memberId }): MemberLoad => ({
    memberId,
    retained: new Map(),
    given: new Map(),
    load: 0,
  }));
  const taken = retainPreviousAssignments(input, shares);
  const pools = poolsOf(input, shares);
  for (const pool of pools) assignUnassigned(pool, input, taken);
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    let hasMoved = false;
    for (const pool of pools) hasMoved = balancePool(pool) || hasMoved;
    if (!hasMoved) break;
  }
  return new Map(shares.map((share) => [share.memberId, partitionsOf(share)]));
}

function partitionsOf({ retained, given }: MemberLoad): Partitions {
  const all = new Map<Uuid, ReadonlySet<number>>(retained);
  for (const [topicId, partitions] of given) {
    all.set(topicId, new Set([...(retained.get(topicId) ?? []), ...partitions]));
  }
  return all;
}

/** Retains each member's previous partitions of topics it still subscribes to. Returns all retained partitions. */
function retainPreviousAssignments(
  { members, partitionCount }: AssignorInput,
  shares: readonly MemberLoad[],
): Map<Uuid, Set<number>> {
  const taken = new Map<Uuid, Set<number>>();
  for (const [index, { before, topicIds }] of members.entries()) {
    for (const [topicId, partitions] of before) {
      if (!topicIds.has(topicId)) continue;
      const ofTopic = taken.get(topicId) ?? new Set();
      taken.set(topicId, ofTopic);
      // Highest first, because balancing takes partitions from the front.
      for (const partition of [...partitions].sort((left, right) => right - left)) {
        const share = shares[index];
        if (share === undefined || partition >= partitionCount(topicId) || ofTopic.has(partition)) continue;
        ofTopic.add(partition);
        put(share, 'retained', topicId, partition);
      }
    }
  }
  return taken;
}

/** Groups topics into pools, fewest subscribers first, so that the most constrained topics are assigned first. */
function poolsOf(input: AssignorInput, shares: readonly MemberLoad[]): readonly Pool[] {
  const byMember = new Map(shares.map((share) => [share.memberId, share]));
  const pools = new Map<string, { readonly topicIds: Uuid[]; readonly readers: readonly MemberLoad[] }>();
  const sameForAll = haveAllTheSame(input);
  for (const [topicId, members] of subscribersByTopic(input)) {
    const key = sameForAll ? '' : members.map(({ memberId }) => memberId).join('\n');
    const pool = pools.get(key);
    if (pool !== undefined) pool.topicIds.push(topicId);
    else pools.set(key, { topicIds: [topicId], readers: members.flatMap((each) => byMember.get(each.memberId) ?? []) });
  }
  return [...pools.values()].sort((left, right) => left.readers.length - right.readers.length);
}

function haveAllTheSame({ members: [first, ...others] }: AssignorInput): boolean {
  if (first === undefined) return true;
  const { topicIds } = first;
  return others.every(
    (each) => each.topicIds.size === topicIds.size && [...each.topicIds].every((id) => topicIds.has(id)),
  );
}

function assignUnassigned(
  { topicIds, readers }: Pool,
  { partitionCount }: AssignorInput,
  taken: Map<Uuid, Set<number>>,
): void {
  const takers = new ByLoad(readers);
  for (const topicId of topicIds) {
    for (let partition = 0; partition < partitionCount(topicId); partition += 1) {
      if (taken.get(topicId)?.has(partition) === true) continue;
      const taker = takers.takeLeast();
      if (taker === undefined) return;
      put(taker, 'given', topicId, partition);
      takers.add(taker);
    }
  }
}

/** Moves partitions from the most to the least loaded member until the pool is balanced. Returns whether any moved. */
function balancePool({ topicIds, readers }: Pool): boolean {
  const takers = new ByLoad(readers);
  const givers = new ByLoad(readers);
  let hasMoved = false;
  for (;;) {
    const giver = givers.takeMost();
    const taker = takers.takeLeast();
    if (giver === undefined || taker === undefined || giver.load - taker.load < 2) return hasMoved;
    const place = takeAny(giver, topicIds);
    if (place === undefined) {
      // This member has no partitions in this pool, so try the next most loaded one.
      takers.add(taker);
      continue;
    }
    put(taker, 'given', ...place);
    hasMoved = true;
    givers.add(giver);
    takers.add(taker);
  }
}

function takeAny(share: MemberLoad, topicIds: readonly Uuid[]): readonly [Uuid, number] | undefined {
  for (const part of [share.given, share.retained]) {
    for (const topicId of topicIds) {
      const partitions = part.get(topicId);
      const [partition] = partitions ?? [];
      if (partitions === undefined || partition === undefined) continue;
      partitions.delete(partition);
      if (partitions.size === 0) part.delete(topicId);
      share.load -= 1;
      return [topicId, partition];
    }
  }
  return undefined;
}

function put(share: MemberLoad, part: 'retained' | 'given', topicId: Uuid, partition: number): void {
  const partitions = share[part].get(topicId);
  if (partitions === undefined) share[part].set(topicId, new Set([partition]));
  else partitions.add(partition);
  share.load += 1;
}

/**
 * A bucket queue of members by partition count. A member whose count changed is moved to its bucket when it is reached.
 */
class ByLoad {
  readonly #levels: MemberLoad[][] = [];
  #least = 0;

  constructor(shares: readonly MemberLoad[]) {
    for (const share of shares) this.add(share);
  }

  add(share: MemberLoad): void {
    while (this.#levels.length <= share.load) this.#levels.push([]);
    this.#levels[share.load]?.push(share);
    this.#least = Math.min(this.#least, share.load);
  }

  takeLeast(): MemberLoad | undefined {
    for (; this.#least < this.#levels.length; this.#least += 1) {
      const share = this.#takeAt(this.#least);
      if (share !== undefined) return share;
    }
    return undefined;
  }

  takeMost(): MemberLoad | undefined {
    while (this.#levels.length > 0) {
      const share = this.#takeAt(this.#levels.length - 1);
      if (share !== undefined) return share;
      if (this.#levels.at(-1)?.length === 0) this.#levels.pop();
    }
    return undefined;
  }

  #takeAt(load: number): MemberLoad | undefined {
    const level = this.#levels[load] ?? [];
    for (let share = level.shift(); share !== undefined; share = level.shift()) {
      if (share.load === load) return share;
      this.add(share);
    }
    return undefined;
  }
}
