import { READ_ONLY_ACL } from '../protocol/acl';
import type { LogChange } from '../tree/log-change';
import type { ZnodeHistory } from '../tree/znode';
import type { ProjectedZnode } from './projected-znode';

/** Computes the data of a znode lazily, on each read. */
export type ZnodeData = () => Buffer | undefined;

const NO_DATA: ZnodeData = () => undefined;

/**
 * A projected znode held in memory with its children. Used where there are few: parent znodes, brokers, the controller.
 */
export class DataZnode implements ProjectedZnode {
  readonly acl = READ_ONLY_ACL;
  readonly #created: LogChange;
  readonly #ephemeralOwner: bigint;
  readonly #children = new Map<string, ProjectedZnode>();
  #data: ZnodeData;
  #modified: LogChange;
  #version = 0;
  #cversion = 0;
  #pzxid: number;
  #sortedNames: readonly string[] | undefined;

  constructor(created: LogChange, data: ZnodeData = NO_DATA, ephemeralOwner = 0n) {
    this.#created = created;
    this.#modified = created;
    this.#pzxid = created.zxid;
    this.#data = data;
    this.#ephemeralOwner = ephemeralOwner;
  }

  get history(): ZnodeHistory {
    return {
      created: this.#created,
      modified: this.#modified,
      version: this.#version,
      cversion: this.#cversion,
      aversion: 0,
      pzxid: this.#pzxid,
      ephemeralOwner: this.#ephemeralOwner,
    };
  }

  get childCount(): number {
    return this.#children.size;
  }

  get descendantCount(): number {
    let count = 0;
    for (const child of this.#children.values()) count += 1 + child.descendantCount;
    return count;
  }

  data(): Buffer | undefined {
    return this.#data();
  }

  childNames(): readonly string[] {
    this.#sortedNames ??= [...this.#children.keys()].sort();
    return this.#sortedNames;
  }

  child(name: string): ProjectedZnode | undefined {
    return this.#children.get(name);
  }

  add(name: string, child: ProjectedZnode, { zxid }: LogChange): void {
    this.#children.set(name, child);
    this.#childrenChanged(zxid);
  }

  /** Removes a child. Returns false if it does not exist. */
  remove(name: string, { zxid }: LogChange): boolean {
    if (!this.#children.delete(name)) return false;
    this.#childrenChanged(zxid);
    return true;
  }

  /** Replaces the data and increments the version. */
  write(data: ZnodeData, change: LogChange): void {
    this.#data = data;
    this.#modified = change;
    this.#version += 1;
  }

  #childrenChanged(zxid: number): void {
    this.#cversion += 1;
    this.#pzxid = zxid;
    this.#sortedNames = undefined;
  }
}
