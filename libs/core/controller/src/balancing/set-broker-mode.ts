import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { failure, success, unreachable, type Result } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { MAX_CHANGED_PARTITIONS } from '../partitions/alter-partition-reassignments';
import { CHANGES_PER_PART, type DecisionPart } from '../partitions/decision-part';
import { partitionChange } from '../partitions/partition-change';
import { partitionRules } from '../partitions/partition-rules';
import { sweepBroker } from '../partitions/partition-sweep';
import { balancingDecision } from './balancing-decision';
import { limitsError, unsupportedError } from './balancing-request-errors';
import type { BalancingResponse, SetBrokerModeRequest } from './balancing-requests';
import { cancellation } from './cancel-balance';
import { decommissionError } from './decommission-error';
import { modeRecord } from './mode-record';

type Change = Result<readonly MetadataRecord[]>;

/**
 * Handles SetBrokerMode. Every change is idempotent. The start of maintenance is followed by a sweep that moves the
 * broker's leaderships. Its end returns them in parts. A decommission is only recorded here; the executor carries it out.
 */
export function setBrokerMode(
  image: MetadataImage,
  request: SetBrokerModeRequest,
  { defaults }: { readonly defaults: ControllerDefaults },
): DecisionPart<BalancingResponse> {
  const { brokerId } = request;
  const rejection = unsupportedError(image) ?? limitsError(request) ?? unknownBrokerError(image, brokerId);
  const decision = balancingDecision(request, rejection ?? changeOf(image, request, defaults));
  if (request.change === 'END_MAINTENANCE')
    return { ...decision, next: moreLeadershipsBack(request, defaults, { records: decision.records, parts: 1 }) };
  if (request.change !== 'START_MAINTENANCE' || decision.records.length === 0) return { ...decision, next: undefined };
  return { ...decision, next: undefined, unfinished: { sweep: sweepBroker(image, brokerId), brokerId } };
}

/** The part that follows `records` at the end of maintenance. Automatic leader rebalancing does what exceeds the limit. */
function moreLeadershipsBack(
  request: SetBrokerModeRequest,
  defaults: ControllerDefaults,
  { records, parts }: { readonly records: readonly MetadataRecord[]; readonly parts: number },
): DecisionPart<BalancingResponse>['next'] {
  if (records.length < CHANGES_PER_PART || parts * CHANGES_PER_PART >= MAX_CHANGED_PARTITIONS) return undefined;
  return (image) => {
    const elections = leadershipsBack(image, request.brokerId, defaults);
    const next = moreLeadershipsBack(request, defaults, { records: elections, parts: parts + 1 });
    return { ...balancingDecision(request, success(elections)), next };
  };
}

/** An unregistered id is known while it has replicas, so that a broker that was unregistered by hand can be emptied. */
function unknownBrokerError(image: MetadataImage, brokerId: number): Result<never> | undefined {
  const isKnown = (image.broker(brokerId) ?? image.brokerMode(brokerId)) !== undefined;
  return isKnown || image.hostedPartitionCount(brokerId) > 0 ? undefined : notRegistered(brokerId);
}

function changeOf(image: MetadataImage, request: SetBrokerModeRequest, defaults: ControllerDefaults): Change {
  const { brokerId, change } = request;
  const mode = image.brokerMode(brokerId)?.mode;
  const normal = modeRecord(brokerId, 'NORMAL');
  switch (change) {
    case 'START_MAINTENANCE':
      if (image.broker(brokerId) === undefined) return notRegistered(brokerId);
      if (mode === 'DECOMMISSIONING') return failure('INVALID_REQUEST', `broker ${brokerId} is being decommissioned`);
      return success(mode === 'MAINTENANCE' ? [] : [modeRecord(brokerId, 'MAINTENANCE')]);
    case 'END_MAINTENANCE':
      return success(mode === 'MAINTENANCE' ? [normal, ...leadershipsBack(image, brokerId, defaults)] : []);
    case 'DECOMMISSION':
      return decommission(image, request);
    case 'RECOMMISSION': {
      if (mode !== 'DECOMMISSIONING') return success(mode === 'DECOMMISSIONED' ? [normal] : []);
      const balance = image.balance?.reason === 'DECOMMISSION' ? image.balance : undefined;
      return success([normal, ...cancellation(balance, `the decommission of broker ${brokerId} was undone`)]);
    }
    default:
      return unreachable(change);
  }
}

/**
 * A new decommission cancels the balance in progress: that balance may be paused by the very broker that is to be
 * removed, or may add replicas to it. A repeated request only changes the limits that it sets.
 */
function decommission(image: MetadataImage, request: SetBrokerModeRequest): Change {
  const { brokerId } = request;
  const before = image.brokerMode(brokerId);
  if (before?.mode === 'DECOMMISSIONED') return success([]);
  const isRepeated = before?.mode === 'DECOMMISSIONING';
  const state = isRepeated
    ? before
    : {
        ...modeRecord(brokerId, 'DECOMMISSIONING'),
        initialReplicas: image.hostedPartitionCount(brokerId),
        directoryIds: image.broker(brokerId)?.directoryIds ?? [],
      };
  const record: MetadataRecord = {
    ...state,
    type: 'BrokerModeRecord',
    concurrentMovesMax: request.concurrentMovesMax || state.concurrentMovesMax,
    throttleBytesPerSecond: request.throttleBytesPerSecond || state.throttleBytesPerSecond,
  };
  if (isRepeated) return success([record]);
  const superseded = cancellation(image.balance, `superseded by the decommission of broker ${brokerId}`);
  return decommissionError(image, request) ?? success([record, ...superseded]);
}

/** Preferred leader elections for one batch of the broker's partitions. */
function leadershipsBack(image: MetadataImage, brokerId: number, defaults: ControllerDefaults): MetadataRecord[] {
  const rulesOf = partitionRules(image, defaults);
  const records: MetadataRecord[] = [];
  for (const { topic, partition, state: before } of image.hostedPartitions(brokerId, 'isr')) {
    if (records.length === CHANGES_PER_PART) break;
    if (before.replicas[0] !== brokerId || before.leader === brokerId) continue;
    const current = rulesOf(topic.name);
    const rules = { ...current, isInMaintenance: (id: number) => id !== brokerId && current.isInMaintenance(id) };
    const record = partitionChange({ topicId: topic.id, partitionId: partition, before, rules, election: 'PREFERRED' });
    if (record?.leader === brokerId) records.push(record);
  }
  return records;
}

function notRegistered(brokerId: number): Result<never> {
  return failure('BROKER_ID_NOT_REGISTERED', `broker ${brokerId} is not registered`);
}
