import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import type { ControllerDefaults } from '../controller-defaults';
import { MIN_ISR_KEY } from '../partitions/partition-rules';

/**
 * The records that make the controller and the brokers agree on min.insync.replicas when ELR is enabled. A replica is
 * eligible because the high watermark does not advance while the ISR is smaller than the controller's value, so no
 * broker may use a smaller value. Per-broker values are removed (KIP-966). If the controller's static value is above 1,
 * it is written as the cluster-wide default. A value of 1 is not written: no broker can use less, and writing it would
 * override higher static values of brokers. Without a cluster-wide default, ELR assumes 1, regardless of the
 * controllers' static configuration.
 */
export function minIsrRecords(
  image: MetadataImage,
  { minInsyncReplicas }: Pick<ControllerDefaults, 'minInsyncReplicas'>,
): readonly MetadataRecord[] {
  const isSetForAll = image.configValue({ type: 'BROKER', name: '' }, MIN_ISR_KEY) !== undefined;
  const forAll = minInsyncReplicas <= 1 || isSetForAll ? [] : [minIsrOf('', `${minInsyncReplicas}`)];
  const ofOne = [...image.configuredResources()]
    .filter(({ type, name }) => type === 'BROKER' && name !== '')
    .filter((resource) => image.configValue(resource, MIN_ISR_KEY) !== undefined)
    .map(({ name }) => minIsrOf(name));
  return [...ofOne, ...forAll];
}

function minIsrOf(broker: string, value?: string): MetadataRecord {
  const record = { type: 'ConfigRecord', resourceType: 'BROKER', resourceName: broker, name: MIN_ISR_KEY } as const;
  return value === undefined ? record : { ...record, value };
}
