import { offsetCommit } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { NO_OFFSET, type TopicPartition } from '@milena/model';
import { MIRROR } from '../../checkers/mirror/invariants';
import type { MirrorCheckers } from '../../checkers/mirror/mirror-checkers';
import { SourceCommits } from '../../checkers/mirror/source-commits';
import type { ChoiceStream } from '../../choices/choice-stream';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import type { KafkaClient } from '../../clients/kafka-client';
import type { NamedCluster } from '../../nodes/named-cluster';
import { newestBatchesFirst } from '../../read-log';
import { fetchOffset, fetchOffsetWithRetries } from '../groups/fetch-offset';

/** A commit at the source, `lag` offsets before its end, or (`look`) an OffsetFetch at the mirror. */
type GroupAction = { readonly do: 'commit'; readonly lag: number } | { readonly do: 'look' };

/** Options of `MirroredGroup`. */
export interface MirroredGroupOptions {
  readonly source: NamedCluster;
  readonly mirror: NamedCluster;
  readonly checkers: MirrorCheckers;
  readonly group: string;
  readonly partition: TopicPartition;
  readonly mayLoseCommits: boolean;
}

/** A group that commits offsets for one partition at the source, and checks its offset at the mirror (MR6, MR7). */
export class MirroredGroup {
  readonly #commits: SourceCommits;
  readonly #stream: ChoiceStream<GroupAction>;
  readonly #atSource: readonly [KafkaClient, CoordinatorLookup];
  readonly #atMirror: readonly [KafkaClient, CoordinatorLookup];
  /** Returns the offsets that the last requested promotion may leave. */
  #sinceRequest = (): readonly number[] => [];
  /** The last commit, if the link was sure to see it as a change. */
  #final: number | undefined;

  constructor(private readonly options: MirroredGroupOptions) {
    const { source, mirror, group, mayLoseCommits } = options;
    const connect = (cluster: NamedCluster) => {
      const client = cluster.client(group);
      return [
        client,
        new CoordinatorLookup({ client, bootstrap: cluster.bootstrap, key: group, keyType: 'group' }),
      ] as const;
    };
    this.#commits = new SourceCommits(mayLoseCommits);
    this.#stream = source.world.choices.stream(group);
    this.#atSource = connect(source);
    this.#atMirror = connect(mirror);
    let promotionId: string | undefined;
    mirror.truth.watch(() => {
      const id = this.#topic?.promotion?.id;
      if (id === promotionId) return;
      promotionId = id;
      this.#sinceRequest = this.#commits.watchPromotion();
      this.#inspectSource();
    });
    // The offsets topic loses records only when its leader changes.
    source.truth.watch(() => this.#inspectSource());
  }

  async run(): Promise<void> {
    const { source, group } = this.options;
    const random = source.world.random.fork(group);
    for (;;) {
      const action = await this.#stream.next(
        () => random.below(300),
        () => (random.chance(0.5) ? { do: 'commit', lag: random.below(4) } : { do: 'look' }),
      );
      if (action === undefined) return;
      if (action.do === 'commit') await this.#commit(action.lag);
      else this.#checkBounds((await fetchOffset(...this.#atMirror, this.options))?.offset ?? -1);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Commits in the healed source, and resolves when a read-only mirror has an offset at least as high, but not beyond its end. */
  async settle(): Promise<void> {
    const { checkers, partition } = this.options;
    this.#commits.healed();
    await this.#commitWithRetries(0);
    while (this.#topic?.state === 'mirroring') {
      const offset = await this.#fetch();
      const history = checkers.mirrorOf(partition);
      const end = Math.max(history?.end ?? 0, history?.deletedEnd ?? 0);
      if (offset >= this.#commits.latest && offset <= end) return;
      await this.#atMirror[0].pause(100);
    }
  }

  /** Commits for the last time, in clusters without faults whose link has seen the commit of `settle`. It may rewind. */
  async commitLast(lag: number): Promise<void> {
    const before = this.#commits.latest;
    const isReadOnly = this.#topic?.firstWritableEpoch === undefined;
    await this.#commitWithRetries(lag);
    if (isReadOnly && this.#commits.latest !== before) this.#final = this.#commits.latest;
  }

  /** Resolves when the offset is not beyond the cutover, and checks the one that a promotion has left. */
  async conclude(): Promise<void> {
    const { checkers, partition, group } = this.options;
    let offset = await this.#fetch();
    while (this.#cutoverEnd === undefined || offset > this.#cutoverEnd) {
      await this.#atMirror[0].pause(100);
      offset = await this.#fetch();
    }
    if (this.#topic?.state !== 'promoted') return;
    const end = this.#cutoverEnd;
    const expected =
      this.#final === undefined ? this.#sinceRequest().map((each) => Math.min(end, each)) : [this.#final];
    if (expected.includes(offset)) return;
    const message = `${group} is at ${offset}, but at the source at ${[...new Set(expected)].join(' or ')}`;
    checkers.mirrorOf(partition)?.report(MIRROR.promotion, message);
  }

  /** The end of the mirrored records; undefined until the leader has reported it, and Infinity without a mirror. */
  get #cutoverEnd(): number | undefined {
    const { mirror, partition } = this.options;
    const cutover = mirror.image().mirrorPartition(this.#topic?.topicId ?? '', partition.partition)?.cutover;
    return cutover?.mirrorStableOffset === NO_OFFSET ? undefined : (cutover?.mirrorEndOffset ?? Infinity);
  }

  get #topic() {
    const image = this.options.mirror.image();
    return image.mirrorTopic(image.topicByName(this.options.partition.topic)?.id ?? '');
  }

  /** During a promotion, notes if the leader of the source's offsets topic has no record of the group. */
  #inspectSource(): void {
    if (this.#topic?.state !== 'promoting') return;
    const { source, group, checkers } = this.options;
    const leaderId = source.truth.image.topicByName(OFFSETS_TOPIC)?.partition(0)?.leader;
    const leader = source.brokers.find(({ nodeId }) => nodeId === leaderId);
    const log = leader?.replica({ topic: OFFSETS_TOPIC, partition: 0 });
    if (leader === undefined || log === undefined) return;
    const batches = [...newestBatchesFirst(leader.machine.filesAt(log.dir), log.dir)];
    if (!batches.some(({ bytes }) => bytes.includes(group)))
      this.#commits.foundNone(checkers.sourceOffsets.highestOf(group));
  }

  async #fetch(): Promise<number> {
    const offset = await fetchOffsetWithRetries(...this.#atMirror, this.options);
    this.#checkBounds(offset);
    return offset;
  }

  #checkBounds(offset: number): void {
    const { checkers, partition, group } = this.options;
    const history = checkers.mirrorOf(partition);
    const highest = checkers.sourceOffsets.highestOf(group);
    if (history === undefined || offset <= Math.min(highest, history.highWatermarkMax)) return;
    const limits = `the source had at most ${highest}, and the mirror ends at ${history.highWatermarkMax}`;
    history.report(MIRROR.offsets, `${group} is at ${offset}, but ${limits}`);
  }

  async #commitWithRetries(lag: number): Promise<void> {
    while (!(await this.#commit(lag))) await this.#atSource[0].pause(50);
  }

  async #commit(lag: number): Promise<boolean> {
    const { checkers, partition, group } = this.options;
    const [client, lookup] = this.#atSource;
    const coordinator = await lookup.find();
    if (coordinator === undefined) return false;
    const committedOffset = Math.max(0, (checkers.sourceOf(partition)?.committed?.header.nextOffset ?? 0) - lag);
    const acknowledged = this.#commits.sent(committedOffset);
    const partitions = [{ partitionIndex: partition.partition, committedOffset, committedMetadata: '' }];
    const request = { groupId: group, memberId: '', topics: [{ name: partition.topic, partitions }] };
    const response = await client.call(coordinator.endpoint, offsetCommit, 8, request);
    const isDone = response?.topics[0]?.partitions[0]?.errorCode === 0;
    if (isDone) acknowledged();
    else lookup.forget();
    return isDone;
  }
}
