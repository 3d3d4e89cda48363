import type { Plain } from '@milena/cluster-protocol';
import { byTopic } from '@milena/kafka-client';
import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { offsetToCommit, truncationEpoch } from '@milena/mirror';
import { failure, success, type ErrorName, type Result, type Uuid } from '@milena/model';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { CoordinatorContext } from '../coordinator-context';

const METADATA_WAIT_MS = 5_000;
/** The part of `offsets.retention.minutes` after which an unchanged offset is committed again. */
const REFRESH_SHARE = 0.1;

type Request = Plain<Rpc.CommitMirrorOffsetsRequest>;
type GroupOutcome = Plain<Rpc.CommitMirrorOffsetsResponse_Group>;

/** Handles CommitMirrorOffsets on the coordinator of the groups. */
export class OffsetCommitter {
  /** The newest read of each link's source. A delayed request of an older one would move offsets back. */
  readonly #newest = new Map<Uuid, Pick<Request, 'metadataOffset' | 'sequence'>>();

  constructor(private readonly context: CoordinatorContext) {}

  async commit(request: Request): Promise<Result<Plain<Rpc.CommitMirrorOffsetsResponse>>> {
    const { linkId, metadataOffset, sequence } = request;
    if (!(await this.context.waitForMetadata(metadataOffset, METADATA_WAIT_MS)))
      return failure('REQUEST_TIMED_OUT', 'The broker has not caught up with the metadata log.');
    if (this.#isSuperseded(request)) return failure('NOT_COORDINATOR', 'The link has sent newer offsets.');
    if (this.context.image().mirrorLink(linkId) !== undefined) this.#newest.set(linkId, { metadataOffset, sequence });
    return success({ groups: await Promise.all(request.groups.map((group) => this.#commitGroup(request, group))) });
  }

  /** Forgets the links that have been deleted. */
  apply(image: MetadataImage): void {
    for (const id of this.#newest.keys()) if (image.mirrorLink(id) === undefined) this.#newest.delete(id);
  }

  #isSuperseded({ linkId, metadataOffset, sequence }: Request): boolean {
    const newest = this.#newest.get(linkId);
    return newest !== undefined && (newest.metadataOffset - metadataOffset || newest.sequence - sequence) > 0;
  }

  async #commitGroup(request: Request, { groupId, offsets }: Plain<Rpc.MirrorGroupOffsets>): Promise<GroupOutcome> {
    const { groups, platform, config } = this.context;
    const error = await groups.awaitWrites(groups.partitionFor(groupId));
    if (error !== 'NONE') return rejected(error);
    // Nothing is awaited from here to the commit.
    const committed = groups.committedGroups(groups.partitionFor(groupId));
    if (committed === undefined || this.#isSuperseded(request)) return rejected('NOT_COORDINATOR');
    const group = committed.groups.group(groupId);
    const memberCount = (group?.consumer ?? group?.streams)?.members.size ?? group?.metadata?.members.length ?? 0;
    if (memberCount > 0) return rejected('NON_EMPTY_GROUP');
    // A new link coordinator cannot know of a reset at the source. Repeating records is safer than skipping them, so only
    // a group that has had members here is taken to be ahead on purpose.
    const hasMoved = (group?.consumer ?? group?.streams ?? group?.metadata) !== undefined;
    const retentionMs = config.server.number('offsets.retention.minutes') * 60_000;
    const refreshBeforeMs = platform.clock.wallMs() - retentionMs * REFRESH_SHARE;
    const commits: { topic: string; partition: number; offset: number; metadata: string }[] = [];
    const differences: GroupOutcome['differences'][number][] = [];
    let aheadCount = 0;
    for (const [index, source] of offsets.entries()) {
      const topic = this.#readOnlyTopic(source);
      if (topic === undefined) return rejected('UNKNOWN_TOPIC_ID');
      const local = group?.offsets.get(topic)?.get(source.partition);
      if (request.validateOnly) {
        const mirrorOffset = Math.max(-1, Math.min(Number(local?.offset ?? -1), Number.MAX_SAFE_INTEGER));
        if (mirrorOffset !== source.sourceOffset || local?.metadata !== source.metadata)
          differences.push({ index, mirrorOffset });
        continue;
      }
      const hasChanged = source.hasChanged || (source.isFirstSync && !hasMoved);
      const epoch = truncationEpoch(this.context.image(), source.topicId, source.partition);
      // The commit would count as made after the truncation, so nothing would move it back.
      if (epoch !== undefined && source.leaderEpoch < epoch) return rejected('FENCED_LEADER_EPOCH');
      const times = { endsReadAtMs: request.endsReadAtMs, refreshBeforeMs };
      const wanted = offsetToCommit({ ...source, hasChanged, truncationEpoch: epoch }, local, times);
      if (wanted !== undefined) commits.push({ topic, partition: source.partition, ...wanted });
      else if (local !== undefined && local.offset > source.sourceOffset) aheadCount += 1;
    }
    if (commits.length === 0) return { error: 'NONE', aheadCount, differences };
    const topics = byTopic(commits, (each) => each).map(({ name, partitions }) => ({ topic: name, partitions }));
    return { error: await groups.commitWithoutMember(groupId, topics), aheadCount, differences };
  }

  /** Returns the name of a topic if it is still the read-only mirror that the sender saw. */
  #readOnlyTopic({ topicId, topicVersion }: Plain<Rpc.MirrorGroupOffsets_Offset>): string | undefined {
    const image = this.context.image();
    const mirror = image.mirrorTopic(topicId);
    return isReadOnlyMirror(mirror) && mirror?.version === topicVersion ? image.topicById(topicId)?.name : undefined;
  }
}

function rejected(error: ErrorName): GroupOutcome {
  return { error, aheadCount: 0, differences: [] };
}
