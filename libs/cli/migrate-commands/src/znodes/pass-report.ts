import { createHash } from 'node:crypto';
import { sequenceCounter, type ZnodeState } from './znode-state';

/** Maximum number of findings of one kind that are listed. All are counted. */
const LISTED_MAX = 100;

/** The kinds of findings, and whether each means that the copy is incomplete or wrong. */
const IS_PROBLEM = {
  ephemeral: false,
  system: false,
  excluded: false,
  unreadable: true,
  oversized: true,
  'unsupported-acl': true,
  reserved: true,
  rejected: true,
  different: true,
  missing: true,
  extra: true,
  counter: true,
  changed: true,
} as const;

/** A znode that was not copied or does not match. `path` is its path at the source. */
export interface Finding {
  readonly kind: keyof typeof IS_PROBLEM;
  readonly path: string;
  readonly detail: string;
}

/** What one pass over the tree found and did, or would do in a dry run. */
export class PassReport {
  readonly totals = { znodes: 0, dataBytes: 0, created: 0, overwritten: 0, identical: 0, problems: 0 };
  readonly findings: Finding[] = [];
  readonly findingCounts: Partial<Record<Finding['kind'], number>> = {};
  /** Digest of the versions of all source znodes, in any order. It differs between passes if the source changed. */
  sourceDigest = 0n;

  add(kind: Finding['kind'], path: string, detail: string): void {
    const count = (this.findingCounts[kind] ?? 0) + 1;
    this.findingCounts[kind] = count;
    if (IS_PROBLEM[kind]) this.totals.problems += 1;
    if (count <= LISTED_MAX) this.findings.push({ kind, path, detail });
  }

  /** Counts a persistent znode of the source. */
  count(path: string, { stat }: ZnodeState): void {
    this.totals.znodes += 1;
    this.totals.dataBytes += stat.dataLength;
    const version = `${stat.mzxid} ${stat.aversion} ${sequenceCounter(stat)} ${path}`;
    this.sourceDigest ^= createHash('sha256').update(version).digest().readBigUInt64BE();
  }
}
