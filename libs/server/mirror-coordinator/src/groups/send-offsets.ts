import { mirrorCoordinatorRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { inBatches, type Failure } from '@milena/model';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { Round } from '../round/round';

const TIMEOUT_MS = 15_000;
/** Limit on the estimated size of a request. A group's part of it becomes one batch of `__consumer_offsets`. */
const REQUEST_BYTES_MAX = 512 * 1024;
/** An upper bound of the bytes of an offset's record without its group id and metadata. */
const OFFSET_BYTES = 320;
const UTF8_BYTES_PER_CHARACTER = 3;

type Offset = Plain<Rpc.MirrorGroupOffsets_Offset>;

/** Offsets of one group. */
export interface GroupOffsets<Each extends Offset> {
  readonly groupId: string;
  readonly offsets: readonly Each[];
}

/** The outcomes of offsets. A group with many offsets has several. `error` is set if some have none. */
interface SentOffsets<Each extends Offset> {
  readonly outcomes: readonly (GroupOffsets<Each> & Plain<Rpc.CommitMirrorOffsetsResponse_Group>)[];
  readonly error: Failure | undefined;
}

/** Sends offsets to the coordinators of their groups in this cluster, to all of them at once. */
export async function sendOffsets<Each extends Offset>(
  { groups: coordinators, image, peers, link, signal, trace }: Round,
  header: Omit<Plain<Rpc.CommitMirrorOffsetsRequest>, 'groups' | 'linkId'>,
  groups: readonly GroupOffsets<Each>[],
): Promise<SentOffsets<Each>> {
  const outcomes: SentOffsets<Each>['outcomes'][number][] = [];
  let error: Failure | undefined;
  const byCoordinator = new Map<number, GroupOffsets<Each>[]>();
  for (const { groupId, offsets } of groups) {
    const located = await coordinators.locate(groupId);
    if (!located.ok) {
      error ??= { code: located.error.code, message: `Group ${located.error.message}.` };
      // Each further call would try to create the topic, and wait for the controller.
      if (image().topicByName(OFFSETS_TOPIC) === undefined) break;
      continue;
    }
    const parts = byCoordinator.get(located.value.nodeId) ?? [];
    byCoordinator.set(located.value.nodeId, parts);
    for (const part of inBatches(offsets, REQUEST_BYTES_MAX, (each) => bytesOf(groupId, [each])))
      parts.push({ groupId, offsets: part });
  }
  const sendTo = async ([nodeId, parts]: readonly [number, readonly GroupOffsets<Each>[]]): Promise<void> => {
    for (const batch of inBatches(parts, REQUEST_BYTES_MAX, ({ groupId, offsets }) => bytesOf(groupId, offsets))) {
      if (signal.aborted) break;
      const request = { ...header, linkId: link.id, groups: batch };
      const options = { timeoutMs: TIMEOUT_MS, ...(trace && { trace }) };
      const response = await peers.call(nodeId, mirrorCoordinatorRpcs.commitMirrorOffsets, request, options);
      if (!response.ok) {
        error ??= {
          code: 'COORDINATOR_NOT_AVAILABLE',
          message: `Cannot send group offsets to broker ${nodeId}: ${response.error.message}`,
        };
        break;
      }
      for (const [index, part] of batch.entries())
        outcomes.push({ ...part, ...(response.value.groups[index] ?? NO_OUTCOME) });
    }
  };
  await Promise.all([...byCoordinator].map(sendTo));
  if (signal.aborted) error ??= { code: 'NOT_COORDINATOR', message: 'The broker no longer coordinates the link.' };
  return { outcomes, error };
}

const NO_OUTCOME = { error: 'UNKNOWN_SERVER_ERROR', aheadCount: 0, differences: [] } as const;

function bytesOf(groupId: string, offsets: readonly Offset[]): number {
  const characters = offsets.reduce((sum, { metadata }) => sum + groupId.length + metadata.length, 0);
  return offsets.length * OFFSET_BYTES + characters * UTF8_BYTES_PER_CHARACTER;
}
