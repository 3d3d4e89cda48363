import { serverConfigLayers } from '@milena/broker-lifecycle';
import type { Plain } from '@milena/cluster-protocol';
import { describeBrokerConfigEntries, describeGroupConfigEntries, withSourceIds } from '@milena/config-schema';
import type { BrokerContext } from '@milena/kafka-apis';
import type { ConfigEntry } from '@milena/proto/broker/broker_state';

/** Returns every config of a group or, if `groupId` is empty, of this broker. Sensitive values never leave the broker. */
export function brokerConfigs(
  { image, config }: Pick<BrokerContext, 'image' | 'config'>,
  groupId: string,
): readonly Plain<ConfigEntry>[] {
  const newest = image();
  const layers = serverConfigLayers(newest, config);
  const own = newest.config({ type: 'GROUP', name: groupId });
  return (groupId === '' ? describeBrokerConfigEntries(layers) : describeGroupConfigEntries(own, layers)).map(
    withSourceIds,
  );
}
