import type { DiskChange } from '@milena/platform';
import { isWithin, type TreeNode } from './file-tree';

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
}

/**
 * The change that has run out of space or of file descriptors, and the later ones that must not overtake it.
 *
 * Only what frees space has to go on. Recovery tolerates the resulting order, because a power failure can produce it too:
 * the names in one directory change in order, but unsynced writes may be lost behind them.
 */
export class SetAsideChanges {
  readonly all: QueuedChange[] = [];
  readonly #nodes = new Set<TreeNode>();
  readonly #lanes = new Set<string>();
  readonly #paths = new Set<string>();

  add(queued: QueuedChange): void {
    const { change, node, lanes } = queued;
    this.all.push(queued);
    this.#nodes.add(node);
    for (const lane of lanes) this.#lanes.add(lane);
    if (lanes.length > 0 && 'path' in change) this.#paths.add(change.path);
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
        return this.#paths.has(change.path) || (this.#isInLane(lanes) && this.#isBelowChangedName(change.path));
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
    return lanes.some((lane) => this.#lanes.has(lane));
  }

  #isBelowChangedName(path: string): boolean {
    return [...this.#paths].some((changed) => isWithin(path, changed));
  }
}
