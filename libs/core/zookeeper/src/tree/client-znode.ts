import type { AclEntry, StoredZnode, ZnodeLookup } from '@milena/metadata';
import { clientSessionId } from '../sessions/session-id';
import { usageData } from './quota';
import type { Znode, ZnodeHistory } from './znode';

/** Read view of a client-created znode. */
export class ClientZnode implements Znode {
  readonly #state: StoredZnode;

  /** The znode at `path` must exist. */
  constructor(
    private readonly znodes: ZnodeLookup,
    private readonly path: string,
  ) {
    this.#state = znodes.existing(path);
  }

  get history(): ZnodeHistory {
    const { czxid, mzxid, pzxid, ctimeMs, mtimeMs, version, aversion, childrenCreated, lifetime } = this.#state;
    return {
      created: { zxid: czxid, timestampMs: ctimeMs },
      modified: { zxid: mzxid, timestampMs: mtimeMs },
      version,
      // cversion counts creations and deletions, but only creations are stored.
      cversion: (2 * childrenCreated - this.childCount) | 0,
      aversion,
      pzxid,
      ephemeralOwner: lifetime.sessionId === undefined ? 0n : clientSessionId(lifetime.sessionId),
    };
  }

  get acl(): readonly AclEntry[] {
    return this.#state.acl;
  }

  get childCount(): number {
    return this.#state.children.size;
  }

  get descendantCount(): number {
    return this.#state.descendantCount;
  }

  data(): Buffer | undefined {
    return usageData(this.znodes, this.path) ?? this.#state.data;
  }

  childNames(): readonly string[] {
    return this.#state.children.sorted;
  }
}
