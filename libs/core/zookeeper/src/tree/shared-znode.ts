import type { Znode } from './znode';

/** The parts of a shared parent: a znode whose children belong to clients or to the projection. */
export interface SharedZnodeParts {
  /** The stored znode, or an empty one until a client has written to it. */
  readonly own: Znode;
  /** The projected znode at this path; undefined above Kafka's chroot. */
  readonly projected: Znode | undefined;
  /** Names of the children that are not stored. */
  readonly shown: readonly string[];
  /** Counts the descendants that are not stored. */
  readonly countShown: () => number;
}

/** Merges the parts into one znode, whose data and ACL are the stored ones. */
export function sharedZnode({ own, projected, shown, countShown }: SharedZnodeParts): Znode {
  const { history, acl, childCount } = own;
  const { cversion, pzxid, created } = projected?.history ?? { ...history, cversion: 0 };
  return {
    history: {
      ...history,
      // Clients saw this znode before it was stored, so storing it must not look like a change.
      created,
      modified: history.version === 0 ? created : history.modified,
      cversion: history.cversion + cversion,
      pzxid: Math.max(history.pzxid, pzxid),
    },
    acl,
    data: () => own.data(),
    childCount: childCount + shown.length,
    childNames: () => [...own.childNames(), ...shown].sort(),
    get descendantCount() {
      return own.descendantCount + countShown();
    },
  };
}
