import type { GroupConfigs } from '@milena/coordinator-runtime';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import { acknowledgementsOf, type AcknowledgementBatch } from '@milena/share-partitions';
import { NO_RECORDS, type ShareFetch, type ShareFetches, type SharedRecordsFetched } from './share-fetches';
import { shareRecordSettings } from './share-record-settings';
import {
  INITIAL_SESSION_EPOCH,
  FINAL_SESSION_EPOCH,
  takeUnreported,
  type SessionPartition,
  type ShareSession,
  type ShareSessions,
  type SessionRequest,
} from './share-sessions';
import type { SharePartitionManager } from './share-partition-manager';

/** A member's acknowledgement batches for one partition. */
export interface PartitionAcknowledgements extends SessionPartition {
  readonly batches: readonly AcknowledgementBatch[];
}

/** The fields that ShareFetch and ShareAcknowledge requests have in common. */
export interface ShareMemberRequest extends SessionRequest {
  readonly acknowledgements: readonly PartitionAcknowledgements[];
  /** Whether the request renews acquisition locks. */
  readonly isRenewal: boolean;
}

/** A ShareFetch request. */
export interface ShareMemberFetch extends ShareMemberRequest, Omit<ShareFetch, 'partitions'> {
  readonly added: readonly SessionPartition[];
  readonly removed: readonly SessionPartition[];
  /**
   * Authorizes a partition. Called for all of the session's partitions, since ACLs may have changed after they were
   * added.
   */
  readonly mayRead: (place: SessionPartition) => boolean;
}

export interface AcknowledgeResult extends SessionPartition {
  readonly error: ErrorName;
}

/** A ShareFetch or ShareAcknowledge response. */
export interface ShareMemberResponse {
  /** The acquisition lock timeout. */
  readonly lockMs: number;
  readonly outcomes: readonly AcknowledgeResult[];
  readonly fetched: readonly SharedRecordsFetched[];
}

export interface ShareMembersParts {
  readonly configs: GroupConfigs;
  readonly sessions: ShareSessions;
  readonly partitions: SharePartitionManager;
  readonly fetches: ShareFetches;
}

/** Handles ShareFetch and ShareAcknowledge for the members that have a share session with this broker (KIP-932). */
export class ShareMembers {
  constructor(private readonly parts: ShareMembersParts) {}

  /**
   * Handles ShareFetch: applies the acknowledgements, then acquires records. Fails with a share session error or
   * INVALID_REQUEST.
   */
  async fetch(request: ShareMemberFetch): Promise<Result<ShareMemberResponse>> {
    const { sessions, fetches } = this.parts;
    if (request.epoch === INITIAL_SESSION_EPOCH && request.acknowledgements.length > 0) {
      return failure('INVALID_REQUEST', 'A request that opens a share session must not contain acknowledgements.');
    }
    if (request.epoch === FINAL_SESSION_EPOCH) return this.#end(request);
    const session = sessions.next(request, request);
    if (!session.ok) return session;
    const outcomes = await this.#applyAcknowledgements(request);
    const partitions: SessionPartition[] = [];
    const denied: SharedRecordsFetched[] = [];
    for (const place of session.value.partitions.values())
      if (request.mayRead(place)) partitions.push(place);
      else denied.push({ ...place, error: 'TOPIC_AUTHORIZATION_FAILED', ...NO_RECORDS });
    const fetched = request.isRenewal ? [] : [...denied, ...(await fetches.fetch({ ...request, partitions }))];
    const wantsRecords = !request.isRenewal && request.recordsMax > 0 && request.maxBytes > 0;
    const empty = wantsRecords ? takeUnreported(session.value, fetched) : [];
    for (const place of empty) fetched.push({ ...place, error: 'NONE', ...NO_RECORDS });
    return success({ lockMs: this.#lockMs(request), outcomes, fetched });
  }

  /** Handles ShareAcknowledge. Fails with a share session error. */
  async acknowledge(request: ShareMemberRequest): Promise<Result<ShareMemberResponse>> {
    if (request.epoch === FINAL_SESSION_EPOCH) return this.#end(request);
    if (request.epoch === INITIAL_SESSION_EPOCH)
      return failure(
        'INVALID_SHARE_SESSION_EPOCH',
        'ShareAcknowledge cannot open a share session. Send ShareFetch first.',
      );
    const session = this.parts.sessions.next(request, { added: [], removed: [] });
    if (!session.ok) return session;
    return success({
      lockMs: this.#lockMs(request),
      outcomes: await this.#applyAcknowledgements(request),
      fetched: [],
    });
  }

  /** Releases the records of a closed session. After the group's last session, unloads its share partitions. */
  release({ groupId, memberId, partitions }: ShareSession): void {
    for (const place of partitions.values()) {
      const shared = this.parts.partitions.find({ groupId, ...place });
      if (shared.ok) shared.value.led.release(memberId);
    }
    const isUnused = (): boolean => !this.parts.sessions.hasGroup(groupId);
    if (isUnused()) this.parts.partitions.unloadGroup(groupId, isUnused);
  }

  async #end(request: ShareMemberRequest): Promise<Result<ShareMemberResponse>> {
    const ended = this.parts.sessions.end(request);
    if (!ended.ok) return ended;
    const outcomes = await this.#applyAcknowledgements(request);
    this.release(ended.value);
    return success({ lockMs: this.#lockMs(request), outcomes, fetched: [] });
  }

  #applyAcknowledgements({
    groupId,
    memberId,
    acknowledgements,
    isRenewal,
  }: ShareMemberRequest): Promise<readonly AcknowledgeResult[]> {
    const { canRenew } = shareRecordSettings(this.parts.configs, groupId);
    return Promise.all(
      acknowledgements.map(async ({ batches, ...place }) => {
        const shared = this.parts.partitions.find({ groupId, ...place });
        if (!shared.ok) return { ...place, error: shared.error.code };
        const read = acknowledgementsOf(batches, { canRenew: canRenew && isRenewal });
        if (!read.ok) return { ...place, error: read.error.code };
        return { ...place, error: await shared.value.led.acknowledge(memberId, read.value) };
      }),
    );
  }

  #lockMs({ groupId }: ShareMemberRequest): number {
    return shareRecordSettings(this.parts.configs, groupId).lockMs;
  }
}
