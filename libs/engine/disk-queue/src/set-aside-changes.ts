import { countLeading } from '@milena/model';
import type { DiskChange, FileSlot } from '@milena/platform';
import type { TreeNode } from './file-tree';
import type { Chunk } from './write-buffer';

const ROOT = Symbol('the names in the root');

/** A change in a queue. */
export interface QueuedChange {
  readonly change: DiskChange;
  readonly sequence: number;
  /** Monotonic time at which it was queued. */
  readonly atMs: number;
  /** The file or directory that it changes. */
  readonly node: TreeNode;
  /** The partition directories whose names it uses or changes; '' stands for the files in the root. */
  readonly lanes: readonly string[];
  /** The chunk that has the bytes of a write. */
  readonly chunk: Chunk | undefined;
  /** Whether it was executed, or dropped. */
  isFinished: boolean;
}

/**
 * The change that has run out of space or of file descriptors, and the later ones that must not overtake it.
 *
 * Only what frees space has to go on. Recovery tolerates the resulting order, because a power failure can produce it too:
 * the names in one directory change in order, but unsynced writes may be lost behind them.
 */
export class SetAsideChanges {
  /** Oldest first. */
  readonly all: QueuedChange[] = [];
  readonly #nodes = new Set<TreeNode>();
  readonly #paths = new Set<string>();
  /** The lowest sequence number that concerns a file, the opening of a slot, a lane, or the names in the root. */
  readonly #firsts = new Map<TreeNode | FileSlot | string | typeof ROOT, number>();

  get first(): number | undefined {
    return this.all[0]?.sequence;
  }

  /** The first change of a name in the root: that of a file there, or of a partition directory. */
  get firstInRoot(): number | undefined {
    return this.#firsts.get(ROOT);
  }

  firstInLane(lane: string): number | undefined {
    return this.#firsts.get(lane);
  }

  /** The first change of a file that is not a `close`. */
  firstOf(node: TreeNode): number | undefined {
    return this.#firsts.get(node);
  }

  openingOf(slot: FileSlot): number | undefined {
    return this.#firsts.get(slot);
  }

  /** The changes that were set aside while a batch was taken may be newer than the one of that batch which fails. */
  add(queued: QueuedChange): void {
    const { change, sequence, node, lanes } = queued;
    const index = countLeading(this.all, (other) => other.sequence < sequence);
    this.all.splice(index, 0, queued);
    this.#nodes.add(node);
    const note = (key: TreeNode | FileSlot | string | typeof ROOT): void =>
      void this.#firsts.set(key, Math.min(sequence, this.#firsts.get(key) ?? sequence));
    lanes.forEach(note);
    if (change.kind !== 'close') note(node);
    if (change.kind === 'open') note(change.slot);
    if (lanes.includes('') || node.entries !== undefined) note(ROOT);
    if ('path' in change) this.#paths.add(change.path);
    if (change.kind === 'rename') this.#paths.add(change.to);
  }

  /** Whether a later change must be set aside too. */
  holdsBack({ change, node, lanes }: QueuedChange): boolean {
    switch (change.kind) {
      case 'pwrite':
        return true;
      case 'truncate':
      case 'close':
        return this.#nodes.has(node);
      case 'removeFile':
        return this.#paths.has(change.path) || this.#isBelowChangedName(change.path);
      case 'setModifiedMs':
        return this.#nodes.has(node) || this.#isInLane(lanes);
      case 'open':
      case 'rename':
      case 'makeDirectory':
      case 'makeReadOnly':
      case 'removeDirectory':
        return this.#isInLane(lanes);
    }
  }

  #isInLane(lanes: readonly string[]): boolean {
    return lanes.some((lane) => this.#firsts.has(lane));
  }

  #isBelowChangedName(path: string): boolean {
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1))
      if (this.#paths.has(path.slice(0, end))) return true;
    return false;
  }
}
