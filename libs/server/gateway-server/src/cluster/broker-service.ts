import type { MessageInitShape } from '@bufbuild/protobuf';
import {
  adminMethods,
  brokerName,
  enumField,
  listQuery,
  nodeIdIn,
  type AdminCall,
  type AdminMethod,
  type ListFields,
  type QueryFields,
} from '@milena/admin-api';
import type { BrokerRegistration, MetadataImage } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import {
  Broker_State as AdminBrokerState,
  Broker_StateSchema as AdminBrokerStateSchema,
  BrokerListener_SecurityProtocol as AdminSecurityProtocol,
  BrokerService,
  type BrokerSchema,
} from '@milena/proto/admin/broker';
import { brokerModeFields, decommissionBrokers, setBrokerMode } from '../balancing/broker-modes';
import { unknownBroker } from '../broker-calls';
import { listBrokerConfigs, updateBrokerConfigs } from '../configs/broker-configs';
import type { GatewayContext } from '../gateway-context';
import type { ReadFields } from '../read-metadata';
import { listLogDirectories } from './log-directories';
import { listReplicaLogs } from './replica-logs';
import { deleteStrayDirectories, listStrayDirectories } from './stray-directories';
import { unregisterBrokers } from './unregister-brokers';

type BrokerMessage = MessageInitShape<typeof BrokerSchema>;

const FIELDS: ListFields<BrokerMessage> = {
  broker_id: { type: 'number', of: ({ brokerId }) => brokerId },
  state: enumField(AdminBrokerStateSchema, ({ state = 0 }) => state),
  rack: { type: 'string', of: ({ rack }) => rack },
  machine_id: { type: 'string', of: ({ machineId }) => machineId },
  replica_count: { type: 'number', of: ({ replicaCount }) => replicaCount },
  leader_count: { type: 'number', of: ({ leaderCount }) => leaderCount },
};

/**
 * The handlers of BrokerService. Registrations are read from the gateway's image; replica logs are queried from the
 * brokers.
 */
export function brokerService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(BrokerService, {
    listBrokers: (request, call) => listBrokers(context, request, call),
    getBroker: (request, call) => getBroker(context, request, call),
    listBrokerConfigs: (request, call) => listBrokerConfigs(context, request, call),
    updateBrokerConfigs: (request, call) => updateBrokerConfigs(context, request, call),
    listLogDirectories: (request, call) => listLogDirectories(context, request, call),
    listStrayDirectories: (request, call) => listStrayDirectories(context, request, call),
    deleteStrayDirectories: (request, call) => deleteStrayDirectories(context, request, call),
    listReplicaLogs: (request, call) => listReplicaLogs(context, request, call),
    unregisterBroker: (request, call) => unregisterBrokers(context, request, call),
    decommissionBroker: (request, call) => decommissionBrokers(context, request, call),
    recommissionBroker: (request, call) => setBrokerMode(context, 'RECOMMISSION', request, call),
    startBrokerMaintenance: (request, call) => setBrokerMode(context, 'START_MAINTENANCE', request, call),
    endBrokerMaintenance: (request, call) => setBrokerMode(context, 'END_MAINTENANCE', request, call),
  });
}

async function listBrokers(
  context: GatewayContext,
  request: QueryFields & ReadFields,
  call: AdminCall,
): Promise<Result<{ brokers: BrokerMessage[]; nextPageToken: string; totalSize: number }>> {
  const query = listQuery(request, { listing: 'brokers', fields: FIELDS, key: ({ brokerId = 0 }) => [brokerId] });
  if (!query.ok) return query;
  const metadata = await context.read(request, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const { items, nextPageToken, totalSize } = query.value.page(
    image.brokers().map((broker) => brokerMessage(image, broker)),
  );
  return success({ brokers: [...items], nextPageToken, totalSize });
}

async function getBroker(
  context: GatewayContext,
  { name, ...fields }: ReadFields & { readonly name: string },
  call: AdminCall,
): Promise<Result<{ broker: BrokerMessage }>> {
  const id = nodeIdIn(name);
  const metadata = await context.read(fields, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const broker = image.broker(id);
  if (broker !== undefined) return success({ broker: brokerMessage(image, broker) });
  const mode = brokerModeFields(image, id);
  if (mode.decommission === undefined) return unknownBroker(id);
  const replicaCount = image.hostedPartitionCount(id);
  const machineId = image.brokerMode(id)?.machineId ?? '';
  return success({
    broker: { name, brokerId: id, machineId, state: AdminBrokerState.UNREGISTERED, replicaCount, ...mode },
  });
}

function brokerMessage(image: MetadataImage, broker: BrokerRegistration): BrokerMessage {
  const { id, epoch, incarnationId, rack = '', machineId = '', listeners, features } = broker;
  return {
    name: brokerName(id),
    brokerId: id,
    state: stateOf(broker),
    ...brokerModeFields(image, id),
    brokerEpoch: BigInt(epoch),
    incarnationId,
    rack,
    machineId,
    listeners: listeners.map(({ name, host, port, securityProtocol }) => ({
      listenerName: name,
      host,
      port,
      securityProtocol: AdminSecurityProtocol[securityProtocol],
    })),
    replicaCount: image.hostedPartitionCount(id),
    leaderCount: leaderCount(image, id),
    supportedFeatures: Object.fromEntries(
      features.map(({ name, minLevel, maxLevel }) => [name, { minLevel, maxLevel }]),
    ),
  };
}

function stateOf({ fenced, inControlledShutdown }: BrokerRegistration): AdminBrokerState {
  if (fenced) return AdminBrokerState.FENCED;
  return inControlledShutdown ? AdminBrokerState.CONTROLLED_SHUTDOWN : AdminBrokerState.ACTIVE;
}

function leaderCount(image: MetadataImage, id: number): number {
  let count = 0;
  for (const { state } of image.hostedPartitions(id)) if (state.leader === id) count += 1;
  return count;
}
