import { findCoordinator, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTION_TOPIC } from '@milena/metadata';
import { errorCode, failure, isUuid, NO_NODE, success, type Result } from '@milena/model';
import type { BrokerContext } from '../broker-context';
import type { ApiHandler, RequestContext } from '../api-handler';
import { clientEndpoint, type ClientEndpoint } from '../cluster/client-endpoints';
import { mapInSlices } from '../map-in-slices';

/** Kafka's ids of the coordinator key types. */
const GROUP = 0;
const TRANSACTION = 1;
const SHARE_PARTITION = 2;
/** First version that can look up share coordinators (KIP-932). */
const SHARES_SINCE = 6;
/** First version that can look up several keys in one request. */
const BATCHES_SINCE = 4;

type Coordinator = Omit<ResponseInputOf<typeof findCoordinator>, 'coordinators' | 'throttleTimeMs'>;

/**
 * FindCoordinator: finds the broker that coordinates a group, a transactional id or a share partition. As in Kafka, the
 * request that starts the creation of the coordinators' topic gets COORDINATOR_NOT_AVAILABLE.
 */
export const findCoordinatorApi: ApiHandler<typeof findCoordinator> = {
  api: findCoordinator,
  async handle(request, context) {
    const coordinators = await mapInSlices(context, requestedKeys(request, context.apiVersion), async (key) => {
      const located = await locate(request.keyType, key, context);
      return { key, ...coordinatorResponse(located) };
    });
    return context.apiVersion >= BATCHES_SINCE ? { coordinators } : { ...coordinators[0] };
  },
};

function requestedKeys(
  { key, coordinatorKeys }: RequestOf<typeof findCoordinator>,
  version: number,
): readonly string[] {
  return version >= BATCHES_SINCE ? [...new Set(coordinatorKeys)] : [key];
}

async function locate(
  keyType: number,
  key: string,
  { apiVersion, broker, connection }: RequestContext,
): Promise<Result<ClientEndpoint>> {
  const kind = coordinatorsOf(keyType, key, broker);
  if (kind === undefined || (keyType === SHARE_PARTITION && apiVersion < SHARES_SINCE)) {
    return failure('INVALID_REQUEST', `invalid coordinator key type ${keyType} or key '${key}'`);
  }
  const { coordinators, topic } = kind;
  if (broker.image().topicByName(topic) === undefined) {
    // eslint-disable-next-line house/unchecked-result -- the lookup only creates the topic, and logs its failure
    void coordinators.locate(key);
    return failure('COORDINATOR_NOT_AVAILABLE', `The coordinator is not available. ${topic} does not exist yet.`);
  }
  const located = await coordinators.locate(key);
  if (!located.ok) return located;
  const { nodeId } = located.value;
  const registration = broker.image().broker(nodeId);
  const endpoint = registration && clientEndpoint(registration, connection.listenerName);
  return endpoint === undefined
    ? failure('COORDINATOR_NOT_AVAILABLE', `broker ${nodeId} has no listener ${connection.listenerName}`)
    : success(endpoint);
}

function coordinatorsOf(keyType: number, key: string, { groups, transactions, shares }: BrokerContext) {
  if (keyType === GROUP) return { coordinators: groups, topic: OFFSETS_TOPIC };
  if (keyType === TRANSACTION) return { coordinators: transactions, topic: TRANSACTION_TOPIC };
  if (keyType !== SHARE_PARTITION || !isSharePartitionKey(key)) return undefined;
  return { coordinators: shares.states, topic: SHARE_STATE_TOPIC };
}

/** Whether a key has the share partition format `GROUP:TOPIC-ID:PARTITION`. The group id may contain colons. */
function isSharePartitionKey(key: string): boolean {
  const [, topicId = ''] = /:([^:]+):\d{1,10}$/.exec(key) ?? [];
  return isUuid(topicId);
}

function coordinatorResponse(result: Result<ClientEndpoint>): Required<Coordinator> {
  if (!result.ok) {
    const { code, message } = result.error;
    return { errorCode: errorCode(code), errorMessage: message, nodeId: NO_NODE, host: '', port: -1 };
  }
  const { nodeId, host, port } = result.value;
  return { errorCode: 0, errorMessage: null, nodeId, host, port };
}
