import { describeCluster, NO_AUTHORIZED_OPERATIONS, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode, NO_NODE } from '@milena/model';
import type { ApiHandler, NodeApiHandler } from '../api-handler';
import { clientEndpoint, controllerForClients, liveEndpoints } from './client-endpoints';

const BROKERS = 1;
const CONTROLLERS = 2;

/**
 * DescribeCluster: lists the brokers that a client may connect to, including fenced ones on request (KIP-700,
 * KIP-1073).
 */
export const describeClusterApi: ApiHandler<typeof describeCluster> = {
  api: describeCluster,
  handle(request, context) {
    const { endpointType, includeFencedBrokers, includeClusterAuthorizedOperations } = request;
    const { broker, connection, access } = context;
    if (endpointType !== BROKERS) return wrongEndpointType({ requested: endpointType, actual: BROKERS });
    const image = broker.image();
    const shown = image.brokers().flatMap((registration) => {
      if (registration.fenced && !includeFencedBrokers) return [];
      const endpoint = clientEndpoint(registration, connection.listenerName);
      if (endpoint === undefined) return [];
      const { nodeId, host, port, rack } = endpoint;
      return [{ brokerId: nodeId, host, port, rack, isFenced: registration.fenced }];
    });
    return {
      throttleTimeMs: 0,
      errorCode: 0,
      endpointType,
      clusterId: broker.clusterId,
      controllerId: controllerForClients(liveEndpoints(image, connection.listenerName), broker.nodeId),
      brokers: shown,
      clusterAuthorizedOperations: includeClusterAuthorizedOperations
        ? access.operationBits('CLUSTER')
        : NO_AUTHORIZED_OPERATIONS,
    };
  },
};

/** DescribeCluster on the controller listener: the registered controllers, and which of them is active (KIP-919). */
export function describeControllersApi(leaderId: () => number | undefined): NodeApiHandler<typeof describeCluster> {
  return {
    api: describeCluster,
    handle({ endpointType, includeClusterAuthorizedOperations }, { broker, access }) {
      if (endpointType !== CONTROLLERS) return wrongEndpointType({ requested: endpointType, actual: CONTROLLERS });
      const controllers = broker
        .image()
        .controllers()
        .flatMap(({ id, listeners: [listener] }) =>
          listener === undefined ? [] : [{ brokerId: id, host: listener.host, port: listener.port, rack: null }],
        );
      return {
        throttleTimeMs: 0,
        errorCode: 0,
        endpointType,
        clusterId: broker.clusterId,
        controllerId: controllers.find(({ brokerId }) => brokerId === leaderId())?.brokerId ?? NO_NODE,
        brokers: controllers,
        clusterAuthorizedOperations: includeClusterAuthorizedOperations
          ? access.operationBits('CLUSTER')
          : NO_AUTHORIZED_OPERATIONS,
      };
    },
  };
}

/** Builds the error response for a wrong endpoint type. It carries this node's endpoint type, not the requested one. */
function wrongEndpointType({
  requested,
  actual,
}: Record<'requested' | 'actual', number>): ResponseInputOf<typeof describeCluster> {
  const mismatch = actual === BROKERS ? 'this is a broker, not a controller' : 'this is a controller, not a broker';
  const error =
    requested === BROKERS || requested === CONTROLLERS
      ? { errorCode: errorCode('MISMATCHED_ENDPOINT_TYPE'), errorMessage: mismatch }
      : { errorCode: errorCode('UNSUPPORTED_ENDPOINT_TYPE'), errorMessage: `unknown endpoint type ${requested}` };
  return { throttleTimeMs: 0, ...error, endpointType: actual, clusterId: '', brokers: [] };
}
