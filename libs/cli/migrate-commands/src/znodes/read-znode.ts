import { zookeeperFailure } from '@milena/cli-runtime/zookeeper';
import { callTo, type ZookeeperError } from '@milena/zookeeper';
import type { ZookeeperSession } from '@milena/zookeeper-driver';
import type { ZnodeState } from './znode-state';

/** Reads the data, ACL and children of a znode in one round trip. Throws a CommandFailure for any other error. */
export async function readZnode(
  session: ZookeeperSession,
  path: string,
  side: 'source' | 'shim',
): Promise<ZnodeState | 'NoNode' | 'NoAuth'> {
  const failed = (error: ZookeeperError) => {
    if (error === 'NoNode' || error === 'NoAuth') return error;
    throw zookeeperFailure(`failed to read ${path} from the ${side}`, error);
  };
  const [data, acl, children] = await Promise.all([
    session.request(callTo.getData(path)),
    session.request(callTo.getAcl(path)),
    session.request(callTo.getChildren(path)),
  ]);
  if (!data.ok) return failed(data.error);
  if (!acl.ok) return failed(acl.error);
  if (!children.ok) return failed(children.error);
  // The Stat of the first read: a change after it shows in the next pass.
  return { ...data.value, acl: acl.value, children: children.value.names };
}
