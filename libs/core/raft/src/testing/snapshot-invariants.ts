import type { OffsetAndEpoch } from '@milena/model';
import { assertSafety } from './safety-violation';
import type { TestNode } from './test-node';

/**
 * Checks the snapshots of a test cluster (invariant R8): each matches the committed records before its end offset, none
 * includes uncommitted records, and all records before a log start offset are in a snapshot.
 */
export class SnapshotInvariants {
  private readonly seen = new Set<string>();
  private readonly checked = new Map<number, readonly OffsetAndEpoch[]>();

  /** `committed` is the growing list of all committed records, as `epoch:value`. */
  constructor(private readonly committed: readonly string[]) {}

  check({ id: nodeId, log, installsRejected }: TestNode): void {
    assertSafety(
      installsRejected === 0,
      `the snapshot that ${nodeId} received is corrupt, although no corruption was injected`,
    );
    const start = log.startOffset();
    const ids = log.snapshotIds;
    const isPersisted = start === 0 || ids.some(({ offset }) => offset === start);
    assertSafety(isPersisted, `the log of ${nodeId} starts at ${start}, where no snapshot ends`);
    if (this.checked.get(nodeId) === ids) return;
    this.checked.set(nodeId, ids);
    for (const { offset, epoch } of ids) {
      const name = `${nodeId}: ${offset}-${epoch}`;
      if (this.seen.has(name)) continue;
      this.seen.add(name);
      const records = log.recordsIn({ offset, epoch });
      assertSafety(records.length === offset, `snapshot ${name} holds ${records.length} records`);
      assertSafety(
        offset <= this.committed.length,
        `snapshot ${name} ends above the committed offset ${this.committed.length}`,
      );
      assertSafety(
        this.committed[offset - 1]?.startsWith(`${epoch}:`) === true,
        `snapshot ${name} has the wrong epoch`,
      );
      const isEqual = records.every((record, at) => record === this.committed[at]);
      assertSafety(isEqual, `snapshot ${name} differs from the committed records`);
    }
  }
}
