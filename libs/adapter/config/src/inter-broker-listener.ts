import type { ConfigProblem, ServerConfig } from '@milena/config-schema';

const NAME = 'inter.broker.listener.name';
const PROTOCOL = 'security.inter.broker.protocol';

/**
 * The configuration with `inter.broker.listener.name` resolved. As in Kafka, the name defaults to
 * `security.inter.broker.protocol`. If neither key is set, Milena's default INTERNAL applies, unless this broker lacks that listener.
 */
export function withInterBrokerListenerName(server: ServerConfig, problems: ConfigProblem[]): ServerConfig {
  if (server.isGiven(NAME) && server.isGiven(PROTOCOL))
    problems.push({ origin: server.origin(PROTOCOL), key: PROTOCOL, message: `cannot be set together with ${NAME}` });
  if (server.isGiven(NAME)) return server;
  const isDefault = (item: string): boolean => item.toUpperCase().startsWith(`${server.string(NAME)}:`);
  const lacksDefault =
    server.list('process.roles').includes('broker') && server.list('listeners')?.some(isDefault) === false;
  if (!server.isGiven(PROTOCOL) && !lacksDefault) return server;
  const text = server.string(PROTOCOL);
  const origin = server.origin(server.isGiven(PROTOCOL) ? PROTOCOL : 'listeners');
  return server.with(new Map([[NAME, { text, parsed: text, origin }]]));
}
