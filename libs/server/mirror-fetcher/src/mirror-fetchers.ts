import type { BrokerConfig } from '@milena/broker-lifecycle';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import { followsSource } from '@milena/mirror';
import { failure, ZERO_OFFSET, type Result, type Uuid } from '@milena/model';
import { RateLimitedWarning, type Platform } from '@milena/platform';
import type { BrokerModule, MirrorLeader, MirrorLeaders, Partition, ReplicaManager } from '@milena/replica-manager';
import { CutoverReporter } from './cutover-reporter';
import { fetchSettings, type FetcherContext } from './fetcher-context';
import { LinkFetcher } from './link-fetcher';
import { registerMirrorMetrics } from './mirror-metrics';
import { MirrorReporter, type MirrorReporterOptions } from './mirror-reporter';
import { MirroredPartition, type MirrorPartitionStatus } from './mirrored-partition';
import type { SourceAccess } from './source-access';
import { SourceClients } from './source-clients';
import { verifyPartition, type VerifyRequest, type VerifyResponse } from './verify-partition';

export interface MirrorFetchersOptions extends MirrorReporterOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly leaders: MirrorLeaders;
  readonly replicas: Pick<ReplicaManager, 'fetch'>;
  /** Finds a local replica. Unlike `leaders`, it also finds the partitions of a promoted topic. */
  readonly partition: (topicId: Uuid, index: number) => Partition | undefined;
  /** Undefined on a broker that cannot open connections to other clusters. */
  readonly sourceAccess: SourceAccess | undefined;
}

/** Fetches the partitions of read-only mirror topics that a broker leads from their source clusters (decision 88). */
export class MirrorFetchers implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  /** The clients of the source clusters, which the link coordinator uses too. */
  readonly sources: SourceClients;
  readonly #context: FetcherContext;
  readonly #cutovers: CutoverReporter;
  readonly #links = new Map<Uuid, LinkFetcher>();
  readonly #partitions = new Map<MirrorLeader, MirroredPartition>();
  /** The image of the last `apply`; undefined before the first one and after `close`. */
  #image: MetadataImage | undefined;
  #isClosed = false;

  constructor(private readonly options: MirrorFetchersOptions) {
    const { platform, config, sourceAccess, leaders } = options;
    const sources = new SourceClients({ platform, nodeId: config.nodeId, access: sourceAccess });
    this.sources = sources;
    const failureWarning = new RateLimitedWarning({
      logger: platform.logger,
      monotonicMs: () => platform.clock.monotonicMs(),
      message: 'failed to fetch mirror partition',
      linesMax: 5,
      intervalMs: 60_000,
    });
    const reporter = new MirrorReporter(options);
    this.#context = { platform, settings: fetchSettings(config.server), sources, reporter, failureWarning };
    this.#cutovers = new CutoverReporter({ platform, reporter, partition: options.partition });
    leaders.watch({ began: (leader) => this.#update(leader), ended: (leader) => this.#remove(leader) });
    registerMirrorMetrics(platform.meter, {
      image: () => this.#image,
      links: this.#links,
      partitions: () => this.#partitions.values(),
    });
  }

  start(): void {}

  apply(delta: MetadataDelta, image: MetadataImage): void {
    if (this.#isClosed) return;
    const before = this.#image;
    this.#image = image;
    if (delta.hasChanged('mirrorLinks')) this.#updateLinks(image);
    const changed = delta.changedMirrorTopics;
    this.#cutovers.apply(before === undefined ? image.mirrorTopics.keys() : changed, image);
    if (changed.size === 0) return;
    for (const leader of [...this.options.leaders.all()]) {
      if (!changed.has(leader.topicId)) continue;
      this.#skipMissedOffsets(leader, image);
      this.#update(leader);
      if (before !== undefined) this.#countLosses(leader, before, image);
    }
  }

  /** Returns the state of the partitions that this broker leads. An empty `linkId` or `topicIds` selects all. */
  describe(filter: { readonly linkId: string; readonly topicIds: readonly string[] }): MirrorPartitionStatus[] {
    const topicIds = new Set(filter.topicIds);
    const isSelected = ({ linkId, leader }: MirroredPartition): boolean =>
      (filter.linkId === '' || filter.linkId === linkId) && (topicIds.size === 0 || topicIds.has(leader.topicId));
    return [...this.#partitions.values()].filter(isSelected).map((mirrored) => mirrored.status());
  }

  /** Handles VerifyMirrorPartition. */
  async verify(request: VerifyRequest): Promise<Result<VerifyResponse>> {
    const partition = this.options.partition(request.topicId, request.partition);
    if (partition?.role !== 'leader' || this.#image?.topicById(request.topicId) === undefined)
      return failure('NOT_LEADER_OR_FOLLOWER', 'The broker does not lead the partition.');
    const topic = this.#image.mirrorTopic(request.topicId);
    const link = topic && this.#links.get(topic.linkId);
    if (topic === undefined || link === undefined)
      return failure('INVALID_REQUEST', `Topic '${partition.topicPartition.topic}' has no mirror link.`);
    return verifyPartition({ link, topic, partition, replicas: this.options.replicas }, request);
  }

  close(): void {
    this.#isClosed = true;
    this.#image = undefined;
    for (const fetcher of this.#links.values()) fetcher.close();
    this.#cutovers.close();
    this.#context.reporter.close();
    this.sources.close();
  }

  #updateLinks(image: MetadataImage): void {
    this.sources.update((id) => image.mirrorLink(id));
    for (const [id, fetcher] of this.#links) {
      if (image.mirrorLink(id) !== undefined) continue;
      fetcher.close();
      this.#links.delete(id);
    }
    for (const link of image.mirrorLinks.values()) {
      const fetcher = this.#links.get(link.id) ?? new LinkFetcher(this.#context, link);
      fetcher.link = link;
      this.#links.set(link.id, fetcher);
    }
  }

  /** A leader may begin before `apply` has seen its topic. That call then updates it again. */
  #update(leader: MirrorLeader): void {
    const topic = this.#image?.mirrorTopic(leader.topicId);
    if (topic === undefined || !leader.isCurrent) return;
    const mirrored = this.#partitions.get(leader) ?? new MirroredPartition(leader, topic, this.#context);
    this.#partitions.set(leader, mirrored);
    const stored = this.#image?.mirrorPartition(leader.topicId, mirrored.partition);
    mirrored.checkpoint = stored?.checkpoint;
    const fetcher = this.#links.get(topic.linkId);
    if (followsSource({ mirror: topic }) && stored?.stop === undefined) return fetcher?.add(mirrored);
    fetcher?.remove(mirrored);
    mirrored.error = '';
  }

  /** Restarts the log behind the offsets that the metadata log has recorded as missed. */
  #skipMissedOffsets(leader: MirrorLeader, image: MetadataImage): void {
    const { topicId, topicPartition, logEndOffset: startOffset } = leader;
    const endOffset = image.mirrorPartition(topicId, topicPartition.partition)?.missedEndOffset ?? ZERO_OFFSET;
    if (endOffset <= startOffset) return;
    // A response in flight is for the former position.
    this.#remove(leader);
    if (!leader.restartAt(endOffset).ok || startOffset === 0) return;
    const facts = { ...topicPartition, startOffset, endOffset };
    this.options.platform.logger.warn('source deleted records before they were mirrored', facts);
  }

  #remove(leader: MirrorLeader): void {
    const mirrored = this.#partitions.get(leader);
    this.#partitions.delete(leader);
    if (mirrored !== undefined) this.#links.get(mirrored.linkId)?.remove(mirrored);
  }

  #countLosses({ topicId, topicPartition }: MirrorLeader, before: MetadataImage, after: MetadataImage): void {
    const [was, is] = [before, after].map((image) => image.mirrorPartition(topicId, topicPartition.partition));
    const totals = this.#links.get(after.mirrorTopic(topicId)?.linkId ?? '')?.totals;
    if (is === undefined || totals === undefined) return;
    totals.missedOffsets += is.missedOffsetCount - (was?.missedOffsetCount ?? 0);
    totals.truncatedOffsets += is.truncatedOffsetCount - (was?.truncatedOffsetCount ?? 0);
  }
}
