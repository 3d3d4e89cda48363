import { servicesUseTls, type NodeConfig } from '@milena/config';
import { blocker, note, type Finding } from '../finding';

/** Yields the ways in which a broker's new configuration is valid, but protects less than Kafka did. */
export function* weakerSecurity(config: NodeConfig, kafka: { readonly hasAcls: boolean }): Iterable<Finding> {
  const { server, listeners, security } = config;
  const broker = `broker ${config.nodeId}`;
  // Kafka may have had its authorizer from --override, from the environment, or from another file.
  if (kafka.hasAcls && !server.isGiven('authorizer.class.name')) {
    const hint = 'set it as Kafka had it, or to an empty value if Kafka did not enforce its ACLs';
    yield blocker(`the cluster has ACLs, but the file of ${broker} has no authorizer.class.name; ${hint}`);
  }
  // Without this key, the validation of the file rejects an open listener on the network.
  if (!server.boolean('allow.unauthenticated.network.access')) return;
  const name = listeners.peer?.name;
  if (name === undefined || servicesUseTls(config, name)) return;
  const exposure = `any process that reaches the listener ${name} of ${broker} could act as a broker and read all records`;
  if (security(name).hasSasl)
    yield blocker(`Milena's nodes do not use SASL with each other, so ${exposure}; map the controller listener to SSL`);
  else if (server.string('authorizer.class.name') !== '')
    yield note(`ACLs do not apply between Milena's nodes, so ${exposure}; use TLS or a firewall`);
}
