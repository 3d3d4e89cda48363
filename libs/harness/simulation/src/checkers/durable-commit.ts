import { MalformedInput } from '@milena/bytes';
import { batchesOf, type VoterEntry } from '@milena/record-batch';
import type { MemoryDisk } from '@milena/platform/testing';
import { voterName } from '../voters-in-log';
import type { World } from '../world';

/** A voter's disk and the directory of its metadata log. */
export interface VoterDisk {
  readonly disk: MemoryDisk;
  readonly dir: string;
  readonly directoryId: string;
}

/** A change of a node's high watermark. */
export interface HighWatermarkMove {
  readonly node: string;
  readonly from: number;
  readonly to: number;
  readonly sets: readonly (readonly VoterEntry[])[];
}

/**
 * Checks R6: no high watermark exceeds what a majority of the voters would retain after a power loss, and a leader's
 * high watermark never decreases within one incarnation.
 */
export class DurableCommit {
  #highest = 0;
  /** The voter sets that applied when a leader last advanced its high watermark. */
  #leaderSets: readonly (readonly VoterEntry[])[] = [];
  /** The current disk of each controller, by node id. */
  readonly #disks = new Map<number, () => VoterDisk>();
  /** The durable end of each disk before it was corrupted or replaced, by voter name. */
  readonly #lostEnds = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** Registers a controller. `disk` returns the disk that it has at the time of the call. */
  watch(nodeId: number, disk: () => VoterDisk): void {
    this.#disks.set(nodeId, disk);
  }

  /** Call it before a controller's disk is corrupted or replaced. A leader may still count what it has acknowledged. */
  beforeLoss(voterId: number): void {
    const disk = this.#disks.get(voterId)?.();
    if (disk === undefined) return;
    const name = voterName({ voterId, directoryId: disk.directoryId });
    this.#lostEnds.set(name, Math.max(this.#lostEnds.get(name) ?? 0, durableEnd(disk)));
  }

  /** Checks a change of a leader's high watermark. The leader counted the voters of one of `move.sets`. */
  moved(move: HighWatermarkMove): void {
    const { node, from, to } = move;
    if (to < from) this.world.report('R6 high watermark', `${node} went back from ${from} to ${to}`);
    this.followed(move);
    this.#leaderSets = move.sets;
  }

  /** Checks a change of a follower's high watermark. The leader that sent it may have crashed right afterwards. */
  followed({ node, to, sets }: HighWatermarkMove): void {
    // Check only new commits: older ones may have lost copies since, because disks get replaced.
    if (to <= this.#highest) return;
    this.#highest = to;
    if ([...sets, ...this.#leaderSets].some((voters) => this.#having(voters, to) > voters.length / 2)) return;
    const voters = sets[0] ?? [];
    const have = this.#having(voters, to);
    this.world.report(
      'R6 high watermark',
      `${node} has high watermark ${to}, but only ${have} of ${voters.length} voters have those records on disk`,
    );
  }

  #having(voters: readonly VoterEntry[], end: number): number {
    return voters.filter((voter) => {
      if ((this.#lostEnds.get(voterName(voter)) ?? 0) >= end) return true;
      const disk = this.#disks.get(voter.voterId)?.();
      return disk?.directoryId === voter.directoryId && durableEnd(disk) >= end;
    }).length;
  }
}

/** Returns the end offset of the last intact batch that would survive a power loss in a voter's active segment. */
function durableEnd({ disk, dir }: VoterDisk): number {
  const name = disk
    .listDurable(dir)
    .filter((each) => each.endsWith('.log'))
    .at(-1);
  if (name === undefined) return 0;
  let end = Number.parseInt(name, 10);
  const bytes = disk.readDurable(`${dir}/${name}`);
  if (bytes === undefined) return end;
  try {
    for (const { header } of batchesOf(bytes)) {
      // The batch CRC does not cover the base offset, which a torn write may have destroyed.
      if (header.baseOffset !== end) break;
      end = header.lastOffset + 1;
    }
  } catch (error) {
    // Nothing after a torn write counts: log recovery truncates it.
    if (!(error instanceof MalformedInput)) throw error;
  }
  return end;
}
