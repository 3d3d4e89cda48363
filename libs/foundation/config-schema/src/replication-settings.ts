import type { ProcessRole } from '@milena/model';
import { withoutDynamicConfigs, type ServerConfig } from './typed-config';

/**
 * Returns the static replication settings that must be the same on all nodes, because the node that handles a request
 * applies its own. For example, the active controller's `default.replication.factor` applies to CreateTopics, and a
 * broker's to automatic creation. A gateway or shim has no such settings.
 */
export function replicationSettings(
  server: ServerConfig,
  roles: Readonly<Record<ProcessRole, boolean>>,
): readonly { readonly key: string; readonly value: string }[] {
  const config = withoutDynamicConfigs(server);
  const ofBoth = {
    'default.replication.factor': config.number('default.replication.factor'),
    'min.insync.replicas': config.number('min.insync.replicas'),
    'unclean.leader.election.enable': config.boolean('unclean.leader.election.enable'),
  };
  const ofBroker = (
    [
      'offsets.topic.replication.factor',
      'transaction.state.log.replication.factor',
      'transaction.state.log.min.isr',
      'share.coordinator.state.topic.replication.factor',
      'share.coordinator.state.topic.min.isr',
    ] as const
  ).map((key) => [key, config.number(key)] as const);
  return [...(roles.broker || roles.controller ? Object.entries(ofBoth) : []), ...(roles.broker ? ofBroker : [])].map(
    ([key, value]) => ({ key, value: `${value}` }),
  );
}
