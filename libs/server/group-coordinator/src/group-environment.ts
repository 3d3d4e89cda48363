import type { BrokerConfig } from '@milena/broker-lifecycle';
import { listItems } from '@milena/config-schema';
import { GroupConfigs } from '@milena/coordinator-runtime';
import type { CommittedOffset } from '@milena/group-metadata';
import type { ConsumerGroupTimes, ShareGroupSettings, StreamsGroupTimes, TopicsView } from '@milena/groups';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import { rewoundOffset, truncationEpoch } from '@milena/mirror';
import type { TopicPartition } from '@milena/model';

/** Supplies the group coordinator with topics and group configs from this broker's current metadata. */
export class GroupEnvironment {
  /** Starts at the version of the first lookup, since a topic may have been created just before it. */
  #lastChangeVersion: number | undefined;
  #topics: { readonly image: MetadataImage; readonly view: TopicsView } | undefined;
  readonly #configs: GroupConfigs;

  constructor(
    private readonly config: BrokerConfig,
    private readonly image: () => MetadataImage,
  ) {
    this.#configs = new GroupConfigs(config, image);
  }

  /** Records new topics and changed ACLs, which change what regular expressions resolve to. */
  apply({ changedTopics, base }: Pick<MetadataDelta, 'changedTopics' | 'base'>): void {
    const hasNew = [...changedTopics.keys()].some((topicId) => base.topicById(topicId) === undefined);
    if (hasNew || base.acls !== this.image().acls) this.#lastChangeVersion = this.image().provenance.offset;
  }

  topics(): TopicsView {
    const image = this.image();
    if (this.#topics?.image !== image) this.#topics = { image, view: this.#viewOf(image) };
    return this.#topics.view;
  }

  /** Returns the offset that replaces a committed one whose records a mirror has truncated; otherwise undefined. */
  rewoundOffset({ topic, partition }: TopicPartition, committed: CommittedOffset): number | undefined {
    const image = this.image();
    return rewoundOffset(image, { topicId: image.topicByName(topic)?.id ?? '', partition }, committed);
  }

  /** Returns the timing configuration of a consumer group (KIP-848). */
  times(groupId: string): ConsumerGroupTimes {
    return {
      sessionTimeoutMs: this.#configs.number(groupId, 'consumer.session.timeout.ms'),
      heartbeatIntervalMs: this.#configs.number(groupId, 'consumer.heartbeat.interval.ms'),
      assignmentIntervalMs: this.#configs.number(groupId, 'consumer.assignment.interval.ms'),
    };
  }

  shareSettings(groupId: string): ShareGroupSettings {
    return {
      membersMax: this.config.server.number('group.share.max.size'),
      sessionTimeoutMs: this.#configs.number(groupId, 'share.session.timeout.ms'),
      heartbeatIntervalMs: this.#configs.number(groupId, 'share.heartbeat.interval.ms'),
      assignmentIntervalMs: this.#configs.number(groupId, 'share.assignment.interval.ms'),
    };
  }

  streamsTimes(groupId: string): StreamsGroupTimes {
    const tags = this.#configs.text(groupId, 'streams.rack.aware.assignment.tags');
    return {
      sessionTimeoutMs: this.#configs.number(groupId, 'streams.session.timeout.ms'),
      heartbeatIntervalMs: this.#configs.number(groupId, 'streams.heartbeat.interval.ms'),
      assignmentIntervalMs: this.#configs.number(groupId, 'streams.assignment.interval.ms'),
      initialRebalanceDelayMs: this.#configs.number(groupId, 'streams.initial.rebalance.delay.ms'),
      standbyReplicas: this.#configs.number(groupId, 'streams.num.standby.replicas'),
      requiredTags: listItems(tags),
    };
  }

  #viewOf(image: MetadataImage): TopicsView {
    const version = image.provenance.offset;
    this.#lastChangeVersion ??= version;
    return {
      version,
      lastChangeVersion: this.#lastChangeVersion,
      byName: (name) => image.topicByName(name),
      byId: (id) => image.topicById(id),
      *names() {
        for (const { name } of image.topics()) yield name;
      },
      truncationEpoch: (topic, partition) => truncationEpoch(image, image.topicByName(topic)?.id ?? '', partition),
    };
  }
}
