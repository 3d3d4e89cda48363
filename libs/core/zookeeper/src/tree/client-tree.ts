import { emptyImage, noZnodes, znodeName, type MetadataImage, type ZnodesImage } from '@milena/metadata';
import { DataZnode } from '../projection/data-znode';
import { KafkaMount, sharedParentAcl } from '../projection/kafka-mount';
import type { ProjectedChange } from '../projection/projected-topics';
import { ProjectedTree, type LeaderChangeInLog, type ProjectedTreeOptions } from '../projection/projected-tree';
import { clientSessionId } from '../sessions/session-id';
import { ClientZnode } from './client-znode';
import { BEFORE_THE_LOG } from './log-change';
import { sharedZnode } from './shared-znode';
import type { OnZnodeEvent, Znode, ZnodeTree } from './znode';

/** The ephemeral znodes of one session. */
export interface OwnedZnodes {
  /** The client-visible session id. */
  readonly sessionId: bigint;
  readonly paths: readonly string[];
}

export interface ClientTreeOptions extends ProjectedTreeOptions {
  /** `zookeeper.kafka.chroot`; `/` by default. */
  readonly kafkaChroot?: string;
}

/** The tree that clients see: the znodes that they created, and Kafka's metadata, read-only, where `KafkaMount` puts it. */
export class ClientTree implements ZnodeTree {
  readonly #projected: ProjectedTree;
  readonly #configuredMount: KafkaMount;
  #mount: KafkaMount;
  #znodes = noZnodes;
  #image = emptyImage;
  #aclZxid = BEFORE_THE_LOG.zxid;
  /** The shared parents that were read since the last change: building one looks up all of Kafka's paths below it. */
  readonly #sharedParents = new Map<string, Znode>();

  constructor(options: ClientTreeOptions) {
    this.#projected = new ProjectedTree(options);
    this.#configuredMount = new KafkaMount(options.kafkaChroot);
    this.#mount = this.#configuredMount;
  }

  get lastZxid(): number {
    return this.#projected.lastZxid;
  }

  /** The client-created znodes and the sessions. */
  get znodes(): ZnodesImage {
    return this.#znodes;
  }

  get image(): MetadataImage {
    return this.#image;
  }

  /** zxid of the last change of Kafka's ACLs. */
  get aclZxid(): number {
    return this.#aclZxid;
  }

  /** Prefix of Kafka's paths: empty at the root, undefined if the metadata is not mounted. */
  get kafkaPrefix(): string | undefined {
    return this.#mount.prefix;
  }

  /** Path of a client-created znode that prevents Kafka's metadata from being mounted. */
  get mountConflict(): string | undefined {
    return this.#mount === this.#configuredMount ? undefined : this.#configuredMount.conflictIn(this.#znodes);
  }

  get znodeCount(): number {
    return this.#znodes.znodeCount + this.#countShown('/');
  }

  get ephemeralCount(): number {
    return this.#znodes.ephemeralCount + (this.#mount.prefix === undefined ? 0 : this.#projected.ephemeralCount);
  }

  /** Whether a path is read-only because `zookeeper.kafka.chroot` mounts Kafka's metadata there. */
  isKafkaPath(path: string): boolean {
    return this.#mount.isKafkaPath(path);
  }

  /** Whether a path is reserved, or is an ancestor of a reserved path. */
  isMountPath(path: string): boolean {
    return this.#mount.isSharedParent(path) || this.#mount.isReserved(path);
  }

  find(path: string): Znode | undefined {
    if (this.#mount.isReserved(path)) return this.#findProjected(path);
    if (!this.#mount.isSharedParent(path)) return this.#findStored(path);
    const shared = this.#sharedParents.get(path) ?? this.#sharedParent(path);
    this.#sharedParents.set(path, shared);
    return shared;
  }

  #findStored(path: string): Znode | undefined {
    return this.#isStored(path) ? new ClientZnode(this.#znodes, path) : undefined;
  }

  #sharedParent(path: string): Znode {
    return sharedZnode({
      own: this.#findStored(path) ?? this.#unstoredParent(path),
      projected: this.#findProjected(path),
      shown: this.#mount
        .childrenOf(path)
        .filter((child) => !this.#isStored(child) && this.find(child) !== undefined)
        .map(znodeName),
      countShown: () => this.#countShown(path),
    });
  }

  /** Yields the sessions that own ephemeral znodes, including the synthetic broker sessions. */
  *ephemerals(): Iterable<OwnedZnodes> {
    const { prefix } = this.#mount;
    if (prefix !== undefined) {
      for (const { sessionId, paths } of this.#projected.ephemerals()) {
        yield { sessionId, paths: paths.map((path) => prefix + path) };
      }
    }
    for (const { id, ephemerals } of this.#znodes.sessions()) {
      if (ephemerals.size > 0) yield { sessionId: clientSessionId(id), paths: [...ephemerals].sort() };
    }
  }

  /** Applies a batch of records. Each event is emitted after the change that it reports is visible. */
  apply(applied: ProjectedChange, onEvent?: OnZnodeEvent): void {
    this.#sharedParents.clear();
    this.#image = applied.image;
    this.#znodes = applied.image.znodes;
    if (applied.delta.hasChanged('acls')) this.#aclZxid = applied.change.zxid;
    this.#mount = this.#configuredMount.effectiveFor(this.#znodes);
    this.#projected.apply(applied, this.#mounted(onEvent));
    if (onEvent === undefined) return;
    for (const event of applied.delta.znodeEvents) {
      // A shared parent exists whether or not it is stored.
      if (event.type === 'NodeDataChanged' || !this.#mount.isSharedParent(event.path)) onEvent(event);
    }
  }

  applyLeaderChange(leaderChange: LeaderChangeInLog, onEvent?: OnZnodeEvent): void {
    this.#sharedParents.clear();
    this.#projected.applyLeaderChange(leaderChange, this.#mounted(onEvent));
  }

  /** Wraps an event callback so that projected paths get the mount prefix. */
  #mounted(onEvent: OnZnodeEvent | undefined): OnZnodeEvent | undefined {
    const { prefix } = this.#mount;
    if (onEvent === undefined || prefix === undefined) return undefined;
    return ({ type, path }) => onEvent({ type, path: prefix + path });
  }

  #isStored(path: string): boolean {
    return this.#znodes.znode(path) !== undefined;
  }

  #findProjected(path: string): Znode | undefined {
    const projectedPath = this.#mount.projectedPath(path);
    return projectedPath === undefined ? undefined : this.#projected.find(projectedPath);
  }

  #unstoredParent(path: string): Znode {
    const { history } = new DataZnode(BEFORE_THE_LOG);
    const acl = sharedParentAcl(this.#znodes, path);
    return { history, acl, data: () => undefined, childCount: 0, childNames: () => [], descendantCount: 0 };
  }

  /** Counts the znodes that are not stored, at and below a shared parent or a reserved path. */
  #countShown(path: string): number {
    if (!this.#mount.isSharedParent(path)) {
      const projected = this.#findProjected(path);
      return projected === undefined ? 0 : 1 + projected.descendantCount;
    }
    const below = this.#mount.childrenOf(path).reduce((sum, child) => sum + this.#countShown(child), 0);
    return below + (this.#isStored(path) ? 0 : 1);
  }
}
