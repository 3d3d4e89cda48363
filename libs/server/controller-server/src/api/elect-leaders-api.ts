import { electLeadersRpc } from '@milena/cluster-protocol';
import { electLeaders, type ElectLeadersRequest, type PartitionOutcomes } from '@milena/controller';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { NO_NODE, topicPartitionName } from '@milena/model';
import { submitInParts } from '../admin/submit-in-parts';
import { ReplicaLogReports, type LogComparison } from '../replica-log-reports';
import type { ControllerApi } from './controller-api';
import { logPartitionOutcomes } from './log-partition-outcomes';

/** ElectLeaders (KIP-460). An unclean election compares the logs of the active replicas first. */
export const electLeadersApi: ControllerApi<ElectLeadersRequest, PartitionOutcomes> = {
  rpc: electLeadersRpc,
  async handle(controller, request, origin) {
    const { defaults } = controller;
    const comparisons = controller.isActive ? comparisonsFor(controller.latestImage, request) : [];
    const reports = new ReplicaLogReports(controller);
    if (comparisons.length > 0) await reports.request(comparisons);
    const decideOn = (image: MetadataImage) =>
      electLeaders(image, request, { defaults, logsOf: (partition) => reports.logsOf(image, partition) });
    const result = await submitInParts(controller, decideOn, {
      operation: 'elect leaders',
      timeoutMs: request.timeoutMs,
      yieldsOn: [],
      ...origin,
    });
    if (result.ok && !request.validateOnly) {
      logPartitionOutcomes(controller, ELECTED[request.electionType], result.value);
    }
    return result;
  },
};

const ELECTED = {
  PREFERRED: 'elected preferred leaders',
  UNCLEAN: 'performed a requested unclean leader election',
} as const;

/** The requested offline partitions that have more than one active replica to choose from. */
function comparisonsFor(image: MetadataImage, request: ElectLeadersRequest): readonly LogComparison[] {
  const { electionType, validateOnly, topics } = request;
  if (electionType !== 'UNCLEAN' || validateOnly) return [];
  const requested =
    topics &&
    new Set(
      topics.flatMap(({ name, partitions }) =>
        partitions.map((partition) => topicPartitionName({ topic: name, partition })),
      ),
    );
  return [...image.hostedPartitions(NO_NODE, 'leader')].flatMap(({ topic: { name }, partition, state }) => {
    if (requested !== undefined && !requested.has(topicPartitionName({ topic: name, partition }))) return [];
    const brokerIds = state.replicas.filter((id) => isActiveBroker(image.broker(id)));
    return brokerIds.length > 1 ? [{ topic: name, partition, brokerIds }] : [];
  });
}
