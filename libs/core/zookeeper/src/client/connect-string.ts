import { failure, parseReachableEndpoint, success, type Endpoint, type Result } from '@milena/model';
import { isZnodePath } from '../tree/znode-path';

/** A parsed ZooKeeper connect string: the servers and the chroot. */
export interface ZookeeperAddress {
  readonly servers: readonly Endpoint[];
  /** Path prefix of all requests; empty for the root. */
  readonly chroot: string;
}

const DEFAULT_PORT = 2181;

/** Parses `host:port,host:port/chroot`, the format of Kafka's `zookeeper.connect`. The port defaults to 2181. */
export function parseConnectString(text: string): Result<ZookeeperAddress> {
  const slash = text.indexOf('/');
  const path = slash === -1 ? '/' : text.slice(slash).trim();
  if (!isZnodePath(path)) return failure('INVALID_CONFIG', `'${path}' in '${text}' is not a valid znode path`);
  const servers: Endpoint[] = [];
  for (const server of (slash === -1 ? text : text.slice(0, slash)).split(',')) {
    const endpoint = parseReachableEndpoint(server) ?? parseReachableEndpoint(`${server.trim()}:${DEFAULT_PORT}`);
    if (endpoint === undefined) return failure('INVALID_CONFIG', `'${server}' in '${text}' is not host:port`);
    servers.push(endpoint);
  }
  return success({ servers, chroot: path === '/' ? '' : path });
}
