import { servicesUseTls, type NodeConfig } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import type { Acl } from '@milena/metadata';
import { blocker, type Finding } from '../finding';

const ANONYMOUS = 'User:ANONYMOUS';

/** Yields the ways in which a node's new configuration is valid, but protects less than Kafka did with these ACLs. */
export function* weakerSecurity(config: NodeConfig, acls: readonly Acl[]): Iterable<Finding> {
  const { server, listeners, security } = config;
  const { peer, controller } = listeners;
  const node = `node ${config.nodeId}`;
  // Kafka may have had its authorizer from --override, from the environment, or from another file.
  if (peer !== undefined && acls.length > 0 && !server.isGiven('authorizer.class.name')) {
    const hint = 'set it as Kafka had it, or to an empty value if Kafka did not enforce its ACLs';
    yield blocker(`the cluster has ACLs, but the file of ${node} has no authorizer.class.name; ${hint}`);
  }
  // Without this key, the validation of the file rejects an open listener on the network.
  if (!server.boolean('allow.unauthenticated.network.access')) return;
  for (const name of [peer?.name, controller?.name]) {
    if (name === undefined || servicesUseTls(config, name)) continue;
    const exposure = `any process that reaches the listener ${name} of ${node} could act as a broker`;
    if (security(name).hasSasl)
      yield blocker(
        `Milena's nodes do not use SASL with each other, so ${exposure}; map the controller listener to SSL`,
      );
    else if (!allowsAnyProcess(server, acls)) {
      const hint = `map the listener to SSL, or, if a firewall protects it, allow CLUSTER_ACTION for ${ANONYMOUS} from every host`;
      yield blocker(`ACLs do not apply between Milena's nodes, so ${exposure}, which Kafka denied; ${hint}`);
    }
  }
}

/** Whether Kafka let an unauthenticated process on every host act as a broker. */
function allowsAnyProcess(server: ServerConfig, acls: readonly Acl[]): boolean {
  if (server.string('authorizer.class.name') === '') return true;
  if (
    server
      .string('super.users')
      .split(';')
      .some((user) => user.trim() === ANONYMOUS)
  )
    return true;
  const ofCluster = acls.filter(({ resourceType }) => resourceType === 'CLUSTER');
  if (ofCluster.length === 0) return server.boolean('allow.everyone.if.no.acl.found');
  const applying = ofCluster.filter(
    ({ principal, operation }) =>
      [ANONYMOUS, 'User:*'].includes(principal) && ['ALL', 'CLUSTER_ACTION'].includes(operation),
  );
  return (
    applying.some(({ host }) => host === '*') && applying.every(({ permissionType }) => permissionType === 'ALLOW')
  );
}
