import { groupName, type AdminCall } from '@milena/admin-api';
import type { Rpc } from '@milena/cluster-protocol';
import { isActiveBroker, OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { failure, groupPartition, NO_NODE, success, type ErrorName, type Failure, type Result } from '@milena/model';
import { sleep } from '@milena/platform';
import type { GatewayContext } from '../gateway-context';

/** How long to retry while a group coordinator is moving or loading. */
const RETRY_TIMEOUT_MS = 3_000;
const RETRY_BACKOFF_MS = 100;
/** The errors that are transient while a group coordinator moves. */
const RETRIABLE_ERRORS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'BROKER_NOT_AVAILABLE',
]);

/** A response, with the id of the group coordinator that sent it. */
export interface GroupCoordinatorReply<Response> {
  readonly coordinatorId: number;
  readonly response: Response;
}

/**
 * Sends a request to a group's coordinator, and retries while the coordinator is moving or loading. `locate`
 * chooses the broker; by default the call fails with GROUP_ID_NOT_FOUND if `__consumer_offsets` does not exist yet.
 */
export async function callCoordinator<Request, Response>(
  context: GatewayContext,
  groupId: string,
  rpc: Rpc<Request, Response>,
  request: Request,
  call: AdminCall,
  locate = coordinatorOf,
): Promise<Result<GroupCoordinatorReply<Response>>> {
  const { clock, timers } = context.platform;
  const deadline = clock.monotonicMs() + RETRY_TIMEOUT_MS;
  const callBroker = async (coordinatorId: number): Promise<Result<GroupCoordinatorReply<Response>>> => {
    const response = await context.callBroker(coordinatorId, rpc, request, call);
    return response.ok ? success({ coordinatorId, response: response.value }) : response;
  };
  for (;;) {
    const metadata = context.metadata();
    if (!metadata.ok) return metadata;
    const coordinator = locate(metadata.value.image, groupId);
    const response = coordinator.ok ? await callBroker(coordinator.value) : coordinator;
    if (response.ok) return response;
    if (!RETRIABLE_ERRORS.has(response.error.code) || clock.monotonicMs() >= deadline)
      return ofGroup(response.error, groupId);
    await sleep(timers, RETRY_BACKOFF_MS);
  }
}

/** Returns the coordinator of a group: the leader of the group's `__consumer_offsets` partition. */
export function coordinatorOf(image: MetadataImage, groupId: string): Result<number> {
  const topic = image.topicByName(OFFSETS_TOPIC);
  if (topic === undefined) return failure('GROUP_ID_NOT_FOUND', `group '${groupId}' does not exist`);
  const partition = groupPartition(groupId, topic);
  const leader = topic.partition(partition)?.leader ?? NO_NODE;
  if (leader !== NO_NODE) return success(leader);
  return failure('COORDINATOR_NOT_AVAILABLE', `partition ${partition} of ${OFFSETS_TOPIC} has no leader`);
}

/** Like `coordinatorOf`, but while `__consumer_offsets` does not exist, it returns any broker that can create it. */
export function coordinatorOrCreator(image: MetadataImage, groupId: string): Result<number> {
  if (image.topicByName(OFFSETS_TOPIC) !== undefined) return coordinatorOf(image, groupId);
  const broker = image.brokers().find((each) => isActiveBroker(each));
  return broker === undefined ? failure('BROKER_NOT_AVAILABLE', 'no broker is active') : success(broker.id);
}

function ofGroup(failed: Failure, groupId: string): { readonly ok: false; readonly error: Failure } {
  return { ok: false, error: { ...failed, about: { group: groupName(groupId), ...failed.about } } };
}
