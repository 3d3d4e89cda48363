import type { ClientTree } from './client-tree';
import { BEFORE_THE_LOG } from './log-change';
import { DataZnode } from '../projection/data-znode';
import type { Znode, ZnodeTree } from './znode';

/** Whether Kafka's ACLs allow a client an operation on a topic or, without one, on the cluster. */
export type KafkaAccess = (operation: 'DESCRIBE' | 'DESCRIBE_CONFIGS', topic?: string) => boolean;

/** The directories whose children Kafka's ACLs protect, relative to Kafka's chroot, with the check of one child. */
const PROTECTED = new Map<string, (may: KafkaAccess, name: string) => boolean>([
  ['/brokers/topics', (may, topic) => may('DESCRIBE', topic)],
  ['/config/topics', (may, topic) => may('DESCRIBE', topic) && may('DESCRIBE_CONFIGS', topic)],
  ['/config/brokers', (may) => may('DESCRIBE_CONFIGS')],
]);

/** Stands for every hidden path, so that no response tells whether it exists. Kafka denies an unknown topic too. */
const DENIED: Znode = {
  history: new DataZnode(BEFORE_THE_LOG).history,
  acl: [{ permissions: 0, scheme: 'world', id: 'anyone' }],
  data: () => undefined,
  childCount: 0,
  childNames: () => [],
  descendantCount: 0,
};

/** The paths of the directories whose children depend on Kafka's ACLs. */
export function protectedDirectories({ kafkaPrefix }: ClientTree): readonly string[] {
  return kafkaPrefix === undefined ? [] : [...PROTECTED.keys()].map((directory) => kafkaPrefix + directory);
}

/** The tree without the metadata that Kafka's ACLs deny to one client. It is valid until the ACLs change. */
export class RestrictedTree implements ZnodeTree {
  /** The visible children of each protected directory, as of the directory's `cversion`. */
  readonly #listed = new Map<string, { readonly cversion: number; readonly names: readonly string[] }>();

  constructor(
    private readonly tree: ClientTree,
    private readonly may: KafkaAccess,
  ) {}

  get lastZxid(): number {
    return this.tree.lastZxid;
  }

  get znodeCount(): number {
    return this.tree.znodeCount - this.#countHidden(protectedDirectories(this.tree));
  }

  /** Whether a path is, or would be, part of the metadata that the client may not see. */
  hides(path: string): boolean {
    const { kafkaPrefix } = this.tree;
    if (kafkaPrefix === undefined || !this.tree.isKafkaPath(path)) return false;
    const [, top, directory, name] = path.slice(kafkaPrefix.length).split('/', 4);
    return name !== undefined && PROTECTED.get(`/${top}/${directory}`)?.(this.may, name) === false;
  }

  find(path: string): Znode | undefined {
    if (this.hides(path)) return DENIED;
    const znode = this.tree.find(path);
    if (znode === undefined || !this.tree.isMountPath(path)) return znode;
    const below = protectedDirectories(this.tree).filter((each) => path === '/' || `${each}/`.startsWith(`${path}/`));
    if (below.length === 0) return znode;
    const names = below.includes(path) ? this.#visibleNames(path, znode) : undefined;
    const countHidden = (): number => this.#countHidden(below);
    return {
      history: names === undefined ? znode.history : this.#listHistory(znode),
      acl: znode.acl,
      data: () => znode.data(),
      childCount: names?.length ?? znode.childCount,
      childNames: () => names ?? znode.childNames(),
      get descendantCount() {
        return znode.descendantCount - countHidden();
      },
    };
  }

  /** The real `cversion` would count the hidden children, and would not change when an ACL changes the list. */
  #listHistory({ history }: Znode): Znode['history'] {
    const pzxid = Math.max(history.pzxid, this.tree.aclZxid);
    return { ...history, pzxid, cversion: pzxid % 2 ** 31 };
  }

  #visibleNames(path: string, directory: Znode): readonly string[] {
    const { cversion } = directory.history;
    const listed = this.#listed.get(path);
    if (listed?.cversion === cversion) return listed.names;
    const names = directory.childNames().filter((name) => !this.hides(`${path}/${name}`));
    this.#listed.set(path, { cversion, names });
    return names;
  }

  #countHidden(directories: readonly string[]): number {
    let count = 0;
    for (const path of directories) {
      const directory = this.tree.find(path);
      if (directory === undefined) continue;
      const names = this.#visibleNames(path, directory);
      if (names.length === directory.childCount) continue;
      count += directory.descendantCount;
      for (const name of names) count -= 1 + (this.tree.find(`${path}/${name}`)?.descendantCount ?? 0);
    }
    return count;
  }
}
