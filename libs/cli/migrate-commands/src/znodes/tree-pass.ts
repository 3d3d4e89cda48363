import { callTo, READ_ONLY_ACL, type ZookeeperCall } from '@milena/zookeeper';
import type { ZookeeperSession } from '@milena/zookeeper-driver';
import { PassReport } from './pass-report';
import { readZnode } from './read-znode';
import { isReserved, statInShim, writeToShim } from './shim-target';
import { copyObstacle, differences, sequenceCounter, type ZnodeState } from './znode-state';

/** Number of znodes that are processed concurrently. It bounds the data in memory and the pending requests. */
const BATCH_ZNODES = 128;
/** ZooKeeper's own subtree, with its ensemble configuration and quotas. */
const SYSTEM_PATH = '/zookeeper';

/** A znode's full path at the source and in the shim. */
export interface PathPair {
  readonly from: string;
  readonly to: string;
}

export interface TreePassOptions {
  /** Sessions without a chroot. */
  readonly source: ZookeeperSession;
  readonly shim: ZookeeperSession;
  readonly root: PathPair;
  /** Source paths of the subtrees to skip. */
  readonly excluded: ReadonlySet<string>;
  /** `plan` counts what `copy` would write; `verify` reports it as a problem. */
  readonly mode: 'plan' | 'copy' | 'verify';
  readonly overwrites: boolean;
}

interface PendingZnode extends PathPair {
  /** Whether the parent was missing in the shim, so that this znode is too and need not be read. */
  readonly isBelowMissing: boolean;
}

/** One walk over the source tree, parents first, that compares each znode with the shim and may copy it. */
export class TreePass {
  readonly #report = new PassReport();
  readonly #pending: PendingZnode[];
  /** Paths that only the shim has. */
  readonly #extras: PathPair[] = [];
  readonly #counters: (PathPair & { readonly counter: number })[] = [];

  constructor(private readonly options: TreePassOptions) {
    this.#pending = [{ ...options.root, isBelowMissing: false }];
  }

  /** Runs the pass once. Throws a CommandFailure if a server fails. */
  async run(): Promise<PassReport> {
    await drain(this.#pending, (znode) => this.#visit(znode));
    await drain(this.#extras, (paths) => this.#reportExtra(paths));
    // Counters come last, because each created child advances the counter of its parent.
    await drain(this.#counters, (each) => this.#write(each, callTo.raiseSequence(each.to, each.counter)));
    return this.#report;
  }

  async #visit(pending: PendingZnode): Promise<void> {
    const { from, to, isBelowMissing } = pending;
    const { shim } = this.options;
    const znode = await this.#readSource(pending);
    if (znode === undefined) return;
    const found = isBelowMissing ? 'NoNode' : await readZnode(shim, to, 'shim');
    const copy = typeof found === 'string' ? undefined : found;
    // Kafka's znodes are read-only for everyone, so any other ACL spares the request.
    const mayBeReserved = copy === undefined || !differences(copy, { ...copy, acl: READ_ONLY_ACL }).includes('ACL');
    if (!isBelowMissing && mayBeReserved && (await isReserved(shim, to)))
      return this.#report.add('reserved', from, "the shim shows Kafka's metadata here; see zookeeper.kafka.chroot");
    this.#report.count(from, znode);
    const exists = copy === undefined ? await this.#create(pending, znode) : await this.#update(pending, znode, copy);
    if (!exists) return;
    this.#compareCounters(pending, znode, copy);
    for (const name of znode.children)
      this.#pending.push({ ...childPaths(pending, name), isBelowMissing: copy === undefined });
    const names = new Set(znode.children);
    for (const name of copy?.children ?? []) if (!names.has(name)) this.#extras.push(childPaths(pending, name));
  }

  /** Returns a znode that can be copied. Reports any other, whose subtree is then skipped. */
  async #readSource({ from, to }: PathPair): Promise<ZnodeState | undefined> {
    const { source, excluded } = this.options;
    const skip = (...[kind, detail]: [Parameters<PassReport['add']>[0], string]) =>
      void this.#report.add(kind, from, detail);
    if (excluded.has(from)) return skip('excluded', 'skipped because of --exclude');
    if (from === SYSTEM_PATH) return skip('system', "ZooKeeper's own configuration and quotas are not copied");
    const znode = await readZnode(source, from, 'source');
    if (znode === 'NoNode') return skip('changed', 'the znode was deleted at the source while the command ran');
    if (znode === 'NoAuth') return skip('unreadable', 'the ACL denies reading; pass credentials with --from-config');
    const owner = BigInt.asUintN(64, znode.stat.ephemeralOwner);
    if (owner !== 0n) return skip('ephemeral', `not copied; it belongs to session 0x${owner.toString(16)}`);
    const obstacle = copyObstacle(to, znode);
    return obstacle === undefined ? znode : skip(obstacle.kind, obstacle.detail);
  }

  /** Handles a znode that the shim lacks. Returns whether to continue with its children. */
  async #create(paths: PathPair, { data, acl }: ZnodeState): Promise<boolean> {
    if (this.options.mode === 'verify') {
      this.#report.add('missing', paths.from, 'the shim does not have this znode');
      return false;
    }
    const isCreated = await this.#write(paths, callTo.create(paths.to, data, { acl }));
    if (isCreated) this.#report.totals.created += 1;
    return isCreated;
  }

  /** Handles a znode that the shim already has. Returns whether to continue with its children. */
  async #update(paths: PathPair, znode: ZnodeState, copy: ZnodeState): Promise<boolean> {
    const { from, to } = paths;
    if (copy.stat.ephemeralOwner !== 0n) {
      this.#report.add('different', from, 'the shim has an ephemeral znode at this path; stop its client');
      return false;
    }
    const parts = differences(znode, copy);
    if (parts.length === 0) {
      this.#report.totals.identical += 1;
    } else if (this.options.overwrites && this.options.mode !== 'verify') {
      // The ACL comes first, so that the new data is never readable under the old ACL.
      const isWritten =
        (!parts.includes('ACL') || (await this.#write(paths, callTo.setAcl(to, znode.acl, copy.stat.aversion)))) &&
        (!parts.includes('data') || (await this.#write(paths, callTo.setData(to, znode.data, copy.stat.version))));
      if (isWritten) this.#report.totals.overwritten += 1;
    } else {
      this.#report.add('different', from, `the shim has different ${parts.join(' and ')}; --overwrite replaces it`);
    }
    return true;
  }

  #compareCounters({ from, to }: PathPair, znode: ZnodeState, copy: ZnodeState | undefined): void {
    const counter = sequenceCounter(znode.stat);
    if (this.options.mode === 'copy' && counter > 0) this.#counters.push({ from, to, counter });
    if (this.options.mode !== 'verify' || copy === undefined) return;
    const copied = sequenceCounter(copy.stat);
    if (copied < counter)
      this.#report.add('counter', from, `the next sequence number is ${copied} in the shim, ${counter} at the source`);
  }

  async #reportExtra({ from, to }: PathPair): Promise<void> {
    const { shim, excluded } = this.options;
    if (excluded.has(from) || to === SYSTEM_PATH) return;
    const stat = await statInShim(shim, to);
    // The parents of Kafka's znodes, such as /brokers, exist from the start and have no zxid.
    if (stat === undefined || stat.ephemeralOwner !== 0n || stat.czxid === 0 || (await isReserved(shim, to))) return;
    this.#report.add('extra', from, `only the shim has ${to}; delete it there, or pass --exclude`);
  }

  /** Sends a write, except in a dry run. Returns false if the shim rejects it. */
  async #write({ from, to }: PathPair, call: ZookeeperCall<unknown>): Promise<boolean> {
    const error = this.options.mode === 'copy' ? await writeToShim(this.options.shim, to, call) : undefined;
    if (error !== undefined) this.#report.add('rejected', from, `the shim rejected the write: ${error}`);
    return error === undefined;
  }
}

function childPaths({ from, to }: PathPair, name: string): PathPair {
  const below = (parent: string) => (parent === '/' ? `/${name}` : `${parent}/${name}`);
  return { from: below(from), to: below(to) };
}

/** Handles the items of a stack in concurrent batches until it is empty. `handle` may push more. */
async function drain<Item>(stack: Item[], handle: (item: Item) => Promise<unknown>): Promise<void> {
  while (stack.length > 0) await Promise.all(stack.splice(-BATCH_ZNODES).map(handle));
}
