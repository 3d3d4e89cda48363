import { mayBeSecret } from '@milena/config-schema';
import { emptyImage, type BrokerRegistration, type MetadataImage } from '@milena/metadata';
import { brokerBody } from '../bodies/broker-body';
import { clusterIdBody, controllerBody, controllerEpochBody } from '../bodies/controller-bodies';
import { configBody, featureBody } from '../bodies/settings-bodies';
import { BEFORE_THE_LOG, type LogChange } from '../tree/log-change';
import type { OnZnodeEvent, ZnodeTree } from '../tree/znode';
import { brokerSessionId } from '../sessions/session-id';
import { DataZnode, type ZnodeData } from './data-znode';
import { ProjectedTopics, type ProjectedChange } from './projected-topics';
import { findZnode, type ProjectedZnode } from './projected-znode';

/** Empty znodes that Kafka creates at its first start, in addition to those projected from the image. */
const EMPTY_DIRECTORIES = [
  '/admin/delete_topics',
  '/brokers/seqid',
  '/config/changes',
  '/config/clients',
  '/config/ips',
  '/config/users',
  '/isr_change_notification',
  '/latest_producer_id_block',
  '/log_dir_event_notification',
];
/** Znode name of the cluster-wide default broker config. */
const DEFAULT_ENTITY = '<default>';

export interface ProjectedTreeOptions {
  readonly clusterId: string;
  /** Name of the inter-broker listener, which is hidden from clients. */
  readonly hiddenListener: string;
}

/** A change of leader of the metadata log. */
export interface LeaderChangeInLog {
  readonly leaderId: number;
  readonly change: LogChange;
}

/**
 * Presents the metadata image as the znodes that Kafka stores in ZooKeeper. The tree is a function of the log and the
 * cluster id, so it is identical on every shim and across restarts: a zxid is the offset plus one, and versions count
 * changes in the log.
 */
export class ProjectedTree implements ZnodeTree {
  #lastZxid = BEFORE_THE_LOG.zxid;
  #image: MetadataImage = emptyImage;
  readonly #hiddenListener: string;
  readonly #topics = new ProjectedTopics(emptyImage);
  readonly #root = new DataZnode(BEFORE_THE_LOG);
  readonly #brokerIds = new DataZnode(BEFORE_THE_LOG);
  readonly #brokerConfigs = new DataZnode(BEFORE_THE_LOG);
  readonly #feature = new DataZnode(BEFORE_THE_LOG, () => featureBody(this.#image.features()));
  readonly #controllerEpoch = new DataZnode(BEFORE_THE_LOG, () => controllerEpochBody(0));

  constructor({ clusterId, hiddenListener }: ProjectedTreeOptions) {
    this.#hiddenListener = hiddenListener;
    for (const path of EMPTY_DIRECTORIES) this.#place(path, new DataZnode(BEFORE_THE_LOG));
    this.#place('/brokers/ids', this.#brokerIds);
    this.#place('/brokers/topics', this.#topics.topics);
    this.#place('/cluster/id', new DataZnode(BEFORE_THE_LOG, () => clusterIdBody(clusterId)));
    this.#place('/config/brokers', this.#brokerConfigs);
    this.#place('/config/topics', this.#topics.configs);
    this.#place('/controller_epoch', this.#controllerEpoch);
    this.#place('/feature', this.#feature);
    this.#place('/zookeeper/config', new DataZnode(BEFORE_THE_LOG, () => Buffer.alloc(0)));
  }

  get lastZxid(): number {
    return this.#lastZxid;
  }

  get znodeCount(): number {
    return 1 + this.#root.descendantCount;
  }

  get ephemeralCount(): number {
    return this.#brokerIds.childCount;
  }

  /** Yields the synthetic session and the ephemeral znode of each broker registration. */
  *ephemerals(): Iterable<{ readonly sessionId: bigint; readonly paths: readonly string[] }> {
    for (const id of this.#brokerIds.childNames()) {
      const owner = this.#brokerIds.child(id)?.history.ephemeralOwner;
      if (owner !== undefined) yield { sessionId: owner, paths: [`/brokers/ids/${id}`] };
    }
  }

  find(path: string): ProjectedZnode | undefined {
    return findZnode(this.#root, path);
  }

  /** Applies a batch of records. Each event is emitted after the change that it reports is visible. */
  apply(applied: ProjectedChange, onEvent?: OnZnodeEvent): void {
    const { delta, image, change } = applied;
    this.#image = image;
    this.#topics.apply(applied, onEvent);
    for (const { type, name } of delta.changedConfigs) {
      if (type === 'BROKER') this.#changeBrokerConfig(name, change, onEvent);
    }
    for (const id of delta.changedBrokers) this.#changeBroker(delta.base.broker(id), image.broker(id), change, onEvent);
    if (delta.hasChanged('features')) {
      this.#feature.write(() => featureBody(this.#image.features()), change);
      onEvent?.({ type: 'NodeDataChanged', path: '/feature' });
    }
    this.#lastZxid = change.zxid;
  }

  /** Applies a quorum leader change: /controller is deleted and re-created, as in a ZooKeeper controller election. */
  applyLeaderChange({ leaderId, change }: LeaderChangeInLog, onEvent?: OnZnodeEvent): void {
    const { epoch, timestampMs } = change;
    const removed = this.#root.remove('controller', change);
    const controller = () => controllerBody({ leaderId, timestampMs, kraftEpoch: epoch });
    this.#root.add('controller', new DataZnode(change, controller), change);
    this.#controllerEpoch.write(() => controllerEpochBody(epoch), change);
    this.#lastZxid = change.zxid;
    if (removed) onEvent?.({ type: 'NodeDeleted', path: '/controller' });
    onEvent?.({ type: 'NodeCreated', path: '/controller' });
    onEvent?.({ type: 'NodeDataChanged', path: '/controller_epoch' });
  }

  /**
   * Updates /brokers/ids. A broker is listed while registered and unfenced; a new registration re-creates its znode.
   */
  #changeBroker(
    before: BrokerRegistration | undefined,
    after: BrokerRegistration | undefined,
    change: LogChange,
    onEvent: OnZnodeEvent | undefined,
  ): void {
    const shownBefore = before?.fenced === false ? before : undefined;
    const shownAfter = after?.fenced === false ? after : undefined;
    if (shownBefore?.epoch === shownAfter?.epoch) return;
    if (shownBefore !== undefined) this.#hide(this.#brokerIds, '/brokers/ids', String(shownBefore.id), change, onEvent);
    if (shownAfter === undefined) return;
    const listeners = shownAfter.listeners.filter(
      ({ name }, _, all) => name !== this.#hiddenListener || all.length === 1,
    );
    const body = (): Buffer => brokerBody({ ...shownAfter, listeners }, change.timestampMs);
    const znode = new DataZnode(change, body, brokerSessionId(shownAfter.epoch));
    this.#brokerIds.add(String(shownAfter.id), znode, change);
    onEvent?.({ type: 'NodeCreated', path: `/brokers/ids/${shownAfter.id}` });
  }

  #changeBrokerConfig(resourceName: string, change: LogChange, onEvent: OnZnodeEvent | undefined): void {
    const name = resourceName === '' ? DEFAULT_ENTITY : resourceName;
    const resource = { type: 'BROKER', name: resourceName } as const;
    const path = `/config/brokers/${name}`;
    const body: ZnodeData = () =>
      configBody(new Map([...this.#image.config(resource)].filter(([key]) => !mayBeSecret(key))));
    const known = this.#brokerConfigs.child(name);
    if (this.#image.config(resource).size === 0) {
      this.#hide(this.#brokerConfigs, '/config/brokers', name, change, onEvent);
    } else if (known instanceof DataZnode) {
      known.write(body, change);
      onEvent?.({ type: 'NodeDataChanged', path });
    } else {
      this.#brokerConfigs.add(name, new DataZnode(change, body), change);
      onEvent?.({ type: 'NodeCreated', path });
    }
  }

  #hide(
    parent: DataZnode,
    parentPath: string,
    name: string,
    change: LogChange,
    onEvent: OnZnodeEvent | undefined,
  ): void {
    if (parent.remove(name, change)) onEvent?.({ type: 'NodeDeleted', path: `${parentPath}/${name}` });
  }

  /** Adds an initial znode and its missing ancestors. */
  #place(path: string, znode: ProjectedZnode): void {
    const names = path.slice(1).split('/');
    const last = names.pop() ?? '';
    let at = this.#root;
    for (const name of names) {
      const known = at.child(name);
      const next = known instanceof DataZnode ? known : new DataZnode(BEFORE_THE_LOG);
      if (known === undefined) at.add(name, next, BEFORE_THE_LOG);
      at = next;
    }
    at.add(last, znode, BEFORE_THE_LOG);
  }
}
