import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import { modeRecord } from '../balancing/mode-record';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, type Decision } from '../decision';
import { brokerChange } from '../partitions/broker-change';

/** UnregisterBroker (KIP-631). */
export interface UnregisterBrokerRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly timeoutMs: number;
}

/** UnregisterBroker response. */
export interface UnregisterBrokerResponse {
  readonly result: Result<null>;
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** The inputs of `unregisterBroker` other than the image and the request. */
export interface UnregisterBrokerContext {
  readonly defaults: ControllerDefaults;
  /** Voters of the metadata quorum. */
  readonly voterIds: readonly number[];
}

/**
 * Unregisters a broker or controller that has been removed permanently. Its leaderships move as if it were fenced. Its
 * replicas stay assigned until a reassignment moves them. A broker that is in fact alive registers again; a controller
 * does so at its next start. A voter cannot be unregistered: it would still vote, but its supported features would no
 * longer be checked (KAFKA-20865).
 */
export function unregisterBroker(
  image: MetadataImage,
  { brokerId }: UnregisterBrokerRequest,
  { defaults, voterIds }: UnregisterBrokerContext,
): Decision<UnregisterBrokerResponse> {
  const reject = (result: Result<null>) => decide([], { result, metadataOffset: NO_OFFSET });
  const broker = image.broker(brokerId);
  const controllerRecords: MetadataRecord[] = image.controllers().some(({ id }) => id === brokerId)
    ? [{ type: 'UnregisterControllerRecord', controllerId: brokerId }]
    : [];
  if (broker === undefined && controllerRecords.length === 0) {
    return reject(failure('BROKER_ID_NOT_REGISTERED', `broker ${brokerId} is not registered`));
  }
  if (voterIds.includes(brokerId)) {
    return reject(
      failure('INVALID_REQUEST', `node ${brokerId} is a voter of the metadata quorum; remove the voter first`),
    );
  }
  const respond: Decision<UnregisterBrokerResponse>['respond'] = (appended) => {
    return { result: success(null), metadataOffset: appended?.lastOffset ?? NO_OFFSET };
  };
  if (broker === undefined) return { records: controllerRecords, respond };
  const { records, unfinished } = brokerChange(image, { ...broker, fenced: true }, { defaults });
  const brokerRecord: MetadataRecord = { type: 'UnregisterBrokerRecord', brokerId, brokerEpoch: broker.epoch };
  // A decommission continues without the registration. Any other mode would wait for a broker that never returns.
  const mode = image.brokerMode(brokerId)?.mode;
  const modeRecords = mode === undefined || mode === 'DECOMMISSIONING' ? [] : [modeRecord(brokerId, 'NORMAL')];
  return {
    records: [...records, brokerRecord, ...modeRecords, ...controllerRecords],
    respond,
    // The rest of the sweep needs no broker id: the image then shows that the broker is unregistered.
    ...(unfinished === undefined ? {} : { unfinished: { sweep: unfinished.sweep } }),
  };
}
