import { changeMirrorState, type MirrorChange } from '@milena/controller';
import type { MirrorLinkSettings } from '@milena/metadata';
import { linkCoordinator } from '@milena/mirror';
import type { Uuid } from '@milena/model';
import { testUuid, TOPIC, type ClusterFixture, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import type { BrokerServer } from '../broker-server';
import { LINK, MirrorFixture } from './mirror-fixture';

const SYNC_INTERVAL_MS = 1_000;
const ALL = { include: ['.*'], exclude: [] };

type Cluster = ClusterFixture<BrokerServer>;

/** Test fixture: two clusters of two brokers, and a link whose coordinator mirrors all topics and groups. */
export class CoordinatedLink extends MirrorFixture {
  constructor(options: ClusterFixtureOptions = {}) {
    const config = { 'mirror.sync.interval.ms': `${SYNC_INTERVAL_MS}`, 'offsets.topic.num.partitions': '2' };
    super({ ...options, config: { ...config, ...options.config } }, { config });
  }

  /** How far the clock with which `change` stamps its records is ahead of the brokers'. */
  controllerClockOffsetMs = 0;

  /** Starts both clusters. The source has `TOPIC` with three records, on its broker 1. */
  static async start(options?: ClusterFixtureOptions): Promise<CoordinatedLink> {
    const fixture = new CoordinatedLink(options);
    await fixture.source.start(1, 2);
    await fixture.start(1, 2);
    fixture.source.createTopic([1]);
    await fixture.time.advance(50);
    await fixture.source.produced(1, ['a', 'b', 'c']);
    return fixture;
  }

  /** Creates or updates the link, and lets it sync. */
  link(settings: Partial<MirrorLinkSettings> = {}): Promise<void> {
    this.createLink({ topics: ALL, groups: ALL, ...settings });
    return this.rounds(3);
  }

  rounds(count = 1): Promise<void> {
    return this.time.advance(count * (SYNC_INTERVAL_MS + 100));
  }

  get coordinatorId(): number {
    return linkCoordinator(this.log.image, LINK.id) ?? -1;
  }

  get coordinator(): BrokerServer['mirrorCoordinator'] {
    return this.broker(this.coordinatorId).server.mirrorCoordinator;
  }

  get status() {
    const [status] = this.coordinator.describeLinks({ linkId: LINK.id, includeSourceEnds: true }).links;
    if (status === undefined) throw new Error('the link has no coordinator');
    return status;
  }

  /** The warnings as `kind subject`. */
  get warnings(): readonly string[] {
    return this.status.warnings.map(({ kind, topic, groupId }) => `${kind} ${topic}${groupId}`);
  }

  /** Returns the state of the mirror with this name. */
  mirror(name = TOPIC.name) {
    const topic = this.log.image.topicByName(name);
    return topic && this.log.image.mirrorTopic(topic.id);
  }

  /** Changes the state of the named mirrors, or of the whole link, as the admin API does. */
  change(change: MirrorChange, ...names: readonly string[]): void {
    const topicIds = names.flatMap((name) => this.mirror(name)?.topicId ?? []);
    const request = { principal: '', validateOnly: false, timeoutMs: 0, linkId: LINK.id, topicIds, change };
    const wallMs = Math.floor(this.time.clock.wallMs()) + this.controllerClockOffsetMs;
    this.log.append(changeMirrorState(this.log.image, request, wallMs).records);
  }

  promote({ idleMs = 2_000, traceparent = '', skipsTakenNames = false, names = [] as readonly string[] } = {}): void {
    this.change(
      { action: 'promote', promotion: { id: testUuid(71), requestedAtMs: 0, idleMs, traceparent, skipsTakenNames } },
      ...names,
    );
  }

  /** Creates a topic with one partition on broker 1 of the source. */
  createSourceTopic(name: string, topicId: Uuid): void {
    const records = this.source.topicRecords([1]);
    this.source.log.append(records.map((each) => ({ ...each, topicId, ...(each.type === 'TopicRecord' && { name }) })));
  }

  /** Returns the coordinator of a group, once it has loaded. */
  async groupsOf(cluster: Cluster, groupId: string): Promise<BrokerServer['context']['groups']> {
    const [brokerId = -1] = cluster.log.image.brokers().flatMap(({ id, fenced }) => (fenced ? [] : id));
    const located = await this.time.resolve(cluster.broker(brokerId).server.context.groups.locate(groupId));
    if (!located.ok) throw new Error(located.error.message);
    const { groups } = cluster.broker(located.value.nodeId).server.context;
    await this.time.runUntil(() => groups.committedGroups(groups.partitionFor(groupId)) !== undefined);
    return groups;
  }

  async commit(cluster: Cluster, groupId: string, offset: number | bigint, metadata = ''): Promise<void> {
    const topics = [{ topic: TOPIC.name, partitions: [{ partition: 0, offset, metadata }] }];
    const error = await this.time.resolve((await this.groupsOf(cluster, groupId)).commitWithoutMember(groupId, topics));
    if (error !== 'NONE') throw new Error(error);
  }

  /** Returns a group's offset in the mirror cluster, followed by its metadata. */
  async committed(groupId: string): Promise<string | undefined> {
    const { topics } = await (await this.groupsOf(this, groupId)).fetchOffsets({ groupId });
    const committed = topics[0]?.partitions[0];
    return committed && `${committed.offset}${committed.metadata}`;
  }

  /** Makes a member join a consumer group, or leave it. Returns its member epoch. */
  async member(cluster: Cluster, groupId: string, action: 'join' | 'leave'): Promise<number> {
    const member = { groupId, memberId: 'm', clientId: '', clientHost: '', mayDescribe: undefined };
    const joining = { memberEpoch: 0, rebalanceTimeoutMs: 1_000, topicNames: [TOPIC.name], owned: new Map() };
    const request = { ...member, ...(action === 'join' ? joining : { memberEpoch: -1 }) };
    const response = await this.time.resolve((await this.groupsOf(cluster, groupId)).consumerHeartbeat(request));
    if (response.error !== 'NONE') throw new Error(response.error);
    return response.memberEpoch;
  }
}
