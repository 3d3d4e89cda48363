import type { GroupConfigs } from '@milena/coordinator-runtime';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import { acknowledgementsOf, type AcknowledgementBatch } from '@milena/share-partitions';
import type { ShareFetch, ShareFetches, SharedRecordsFetched } from './share-fetches';
import { shareRecordSettings } from './share-record-settings';
import { BEGINS, ENDS, type SessionPartition, type ShareSession, type ShareSessions } from './share-sessions';
import type { SharedPartitions } from './shared-partitions';

/** What a member says of records of one partition. */
export interface SaidOfPartition extends SessionPartition {
  readonly batches: readonly AcknowledgementBatch[];
}

/** What a member of a share group says with any request. */
export interface SharerRequest {
  readonly groupId: string;
  readonly memberId: string;
  /** Of its session with this broker. */
  readonly epoch: number;
  /** Aborted when its connection is closed: others get what it had. */
  readonly closed: AbortSignal;
  readonly said: readonly SaidOfPartition[];
  /** Whether it asks for more time with records. */
  readonly isRenewal: boolean;
}

/** A request for records. */
export interface SharerFetch extends SharerRequest, Omit<ShareFetch, 'partitions'> {
  readonly added: readonly SessionPartition[];
  readonly removed: readonly SessionPartition[];
  /** Asked for every partition of its session, which may have been forbidden since it was added. */
  readonly mayRead: (place: SessionPartition) => boolean;
}

/** What became of what a member said of one partition. */
export interface SaidOutcome extends SessionPartition {
  readonly error: ErrorName;
}

/** What a member is answered. */
export interface SharerAnswer {
  /** How long it has the records it is given. */
  readonly lockMs: number;
  readonly outcomes: readonly SaidOutcome[];
  readonly fetched: readonly SharedRecordsFetched[];
}

/** What the members of share groups are served with. */
export interface ShareMembersParts {
  readonly configs: GroupConfigs;
  readonly sessions: ShareSessions;
  readonly partitions: SharedPartitions;
  readonly fetches: ShareFetches;
}

/** Serves members of share groups that have a session with this broker (KIP-932). */
export class ShareMembers {
  constructor(private readonly parts: ShareMembersParts) {}

  /** Takes in what a member says, then gives it records. Errors are those of its session, and INVALID_REQUEST. */
  async fetch(request: SharerFetch): Promise<Result<SharerAnswer>> {
    const { sessions, fetches } = this.parts;
    if (request.epoch === BEGINS && request.said.length > 0) {
      return failure('INVALID_REQUEST', 'a session begins without a word about records');
    }
    if (request.epoch === ENDS) return this.#end(request);
    const session = sessions.next(request, request);
    if (!session.ok) return session;
    const outcomes = await this.#takeIn(request);
    const partitions: SessionPartition[] = [];
    const denied: SharedRecordsFetched[] = [];
    for (const place of session.value.partitions.values())
      if (request.mayRead(place)) partitions.push(place);
      else denied.push({ ...place, error: 'TOPIC_AUTHORIZATION_FAILED', records: Buffer.alloc(0), acquired: [] });
    const fetched = request.isRenewal ? [] : [...denied, ...(await fetches.fetch({ ...request, partitions }))];
    return success({ lockMs: this.#lockMs(request), outcomes, fetched });
  }

  /** Takes in what a member says. The same errors. */
  async acknowledge(request: SharerRequest): Promise<Result<SharerAnswer>> {
    if (request.epoch === ENDS) return this.#end(request);
    if (request.epoch === BEGINS) return failure('INVALID_SHARE_SESSION_EPOCH', 'sessions begin with a fetch');
    const session = this.parts.sessions.next(request, { added: [], removed: [] });
    if (!session.ok) return session;
    return success({ lockMs: this.#lockMs(request), outcomes: await this.#takeIn(request), fetched: [] });
  }

  /** A session is over: others get what the member has, and the group's partitions go with its last member. */
  release({ groupId, memberId, partitions }: ShareSession): void {
    for (const place of partitions.values()) {
      const shared = this.parts.partitions.find({ groupId, ...place });
      if (shared.ok) shared.value.led.release(memberId);
    }
    const isUnused = (): boolean => !this.parts.sessions.hasGroup(groupId);
    if (isUnused()) this.parts.partitions.forgetGroup(groupId, isUnused);
  }

  async #end(request: SharerRequest): Promise<Result<SharerAnswer>> {
    const ended = this.parts.sessions.end(request);
    if (!ended.ok) return ended;
    const outcomes = await this.#takeIn(request);
    this.release(ended.value);
    return success({ lockMs: this.#lockMs(request), outcomes, fetched: [] });
  }

  #takeIn({ groupId, memberId, said, isRenewal }: SharerRequest): Promise<readonly SaidOutcome[]> {
    const { canRenew } = shareRecordSettings(this.parts.configs, groupId);
    return Promise.all(
      said.map(async ({ batches, ...place }) => {
        const shared = this.parts.partitions.find({ groupId, ...place });
        if (!shared.ok) return { ...place, error: shared.error.code };
        const read = acknowledgementsOf(batches, { canRenew: canRenew && isRenewal });
        if (!read.ok) return { ...place, error: read.error.code };
        return { ...place, error: await shared.value.led.acknowledge(memberId, read.value) };
      }),
    );
  }

  #lockMs({ groupId }: SharerRequest): number {
    return shareRecordSettings(this.parts.configs, groupId).lockMs;
  }
}
