import type { BrokerRegistration, MetadataImage, MetadataRecord } from '@milena/metadata';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, type Decision } from '../decision';
import { brokerChange } from '../partitions/broker-change';
import type { SweepStepLimits } from '../partitions/partition-sweep';

/**
 * Fences a broker whose session has expired and moves its leaderships. Does nothing if the broker is already fenced or
 * has re-registered; the response reports which happened. If the partition changes do not fit into one batch, the first
 * batch fences the broker and the rest is returned as `unfinished`.
 */
export function fenceBroker(
  image: MetadataImage,
  { id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>,
  defaults: ControllerDefaults,
  limits?: SweepStepLimits,
): Decision<{ readonly fenced: boolean }> {
  const broker = image.broker(id);
  if (broker === undefined || broker.epoch !== epoch || broker.fenced) return decide([], { fenced: false });
  const fencing: MetadataRecord = {
    type: 'BrokerRegistrationChangeRecord',
    brokerId: id,
    brokerEpoch: epoch,
    fenced: true,
  };
  const options = limits === undefined ? { defaults } : { defaults, limits };
  const { records, ...rest } = brokerChange(image, { ...broker, fenced: true }, options);
  return { ...decide([fencing, ...records], { fenced: true }), ...rest };
}
