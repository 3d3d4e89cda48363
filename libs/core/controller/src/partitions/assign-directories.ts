import type { MetadataImage, MetadataRecord, PartitionState } from '@milena/metadata';
import { success, type Result, type Uuid } from '@milena/model';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, type Decision } from '../decision';
import { partitionRules, type PartitionRules } from './partition-rules';
import { settlePartition } from './settle-partition';

/** The log directory of one replica. */
export interface DirectoryAssignment {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly directoryId: Uuid;
}

/** AssignReplicasToDirs (KIP-858): a broker reports which log directory holds each of its replicas. */
export interface AssignDirectoriesRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** At most one per partition; later entries for the same partition are ignored. */
  readonly assignments: readonly DirectoryAssignment[];
}

/**
 * Records the log directories of a broker's replicas. A replica in an offline directory is treated as lost. Entries
 * that are no longer replicas of the broker are ignored: partitions may be deleted or moved while the request is in
 * flight.
 */
export function assignDirectories(
  image: MetadataImage,
  request: AssignDirectoriesRequest,
  { defaults }: { readonly defaults: ControllerDefaults },
): Decision<Result<null>> {
  const checked = checkBrokerEpoch(image, request);
  if (!checked.ok) return decide([], checked);
  const rulesOf = partitionRules(image, defaults);
  const records = new Map<string, MetadataRecord>();
  for (const assignment of request.assignments) {
    const { topicId, partition } = assignment;
    const key = `${topicId}-${partition}`;
    const topic = image.topicById(topicId);
    const state = topic?.partition(partition);
    if (topic === undefined || state === undefined || records.has(key)) continue;
    const record = assigned(state, assignment, { brokerId: request.brokerId, rules: rulesOf(topic.name) });
    if (record !== undefined) records.set(key, record);
  }
  return decide([...records.values()], success(null));
}

function assigned(
  state: PartitionState,
  { topicId, partition: partitionId, directoryId }: DirectoryAssignment,
  { brokerId, rules }: { readonly brokerId: number; readonly rules: PartitionRules },
): MetadataRecord | undefined {
  const former = state.directories[state.replicas.indexOf(brokerId)];
  if (former === undefined || former === directoryId) return undefined;
  if (!rules.hasDirectory(brokerId, former) && hasTheRecords(state, brokerId)) return undefined;
  const directories = state.replicas.map((id, index) =>
    id === brokerId ? directoryId : (state.directories[index] ?? former),
  );
  const settled = settlePartition({ topicId, partitionId, state: { ...state, directories } }, rules);
  return { type: 'PartitionChangeRecord', topicId, partitionId, directories, ...settled };
}

/**
 * Whether the broker is in the ISR, ELR or last known ELR. Its offline disk may then hold the last copy of acknowledged
 * records, and an empty replica re-created in another directory must not become leader in its place.
 */
function hasTheRecords({ isr, elr, lastKnownElr }: PartitionState, brokerId: number): boolean {
  return [isr, elr, lastKnownElr].some((members) => members.includes(brokerId));
}
