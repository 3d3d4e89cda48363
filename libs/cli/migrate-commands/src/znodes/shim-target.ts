import { CommandFailure, printable } from '@milena/cli-runtime';
import { zookeeperFailure } from '@milena/cli-runtime/zookeeper';
import { parentPath } from '@milena/metadata';
import { callTo, type ZookeeperCall, type ZookeeperError } from '@milena/zookeeper';
import type { ZookeeperSession } from '@milena/zookeeper-driver';

const UPGRADE = 'that milena features describe shows znodes.version above 0';

/** Errors that concern one znode. Any other error ends the command. */
const REJECTIONS: readonly ZookeeperError[] = ['BadArguments', 'InvalidACL', 'NodeExists', 'NoNode', 'BadVersion'];

/** Throws a CommandFailure unless the server is a shim, the client is a super user, and `root` can be created. */
export async function checkShim(shim: ZookeeperSession, root: string): Promise<void> {
  const probe = await shim.request(callTo.raiseSequence('/', 0));
  if (!probe.ok && probe.error === 'NoAuth') {
    const remedy = "set zookeeper.ssl.keystore.location in --to-config to a certificate in the shim's super.users";
    throw new CommandFailure(1, `--to: the client is not a super user; ${remedy}`);
  }
  // ZooKeeper closes the connection after an unknown opcode.
  if (!probe.ok && ['Unimplemented', 'ConnectionLoss', 'NotReadOnly'].includes(probe.error)) {
    const remedy = `check that it is a Milena shim with an active controller, and ${UPGRADE}`;
    throw new CommandFailure(1, `--to: the server cannot set sequence counters (${probe.error}); ${remedy}`);
  }
  if (!probe.ok) throw zookeeperFailure('--to', probe.error);
  const parent = parentPath(root) ?? '/';
  if ((await statInShim(shim, parent)) === undefined)
    throw new CommandFailure(3, `--to: ${printable(parent)} does not exist in the shim; create it first`);
}

/** Returns the Stat of a znode in the shim, or undefined if it does not exist. */
export async function statInShim(shim: ZookeeperSession, path: string) {
  const result = await shim.request(callTo.exists(path));
  if (result.ok) return result.value;
  throw zookeeperFailure(`failed to read ${path} from the shim`, result.error);
}

/** Whether the shim reserves a path for Kafka's metadata. Nothing else denies a super user, and 0 changes nothing. */
export async function isReserved(shim: ZookeeperSession, path: string): Promise<boolean> {
  const result = await shim.request(callTo.raiseSequence(path, 0));
  if (result.ok || REJECTIONS.includes(result.error)) return false;
  if (result.error === 'NoAuth') return true;
  throw zookeeperFailure(`failed to check ${path} in the shim`, result.error);
}

/** Sends a write. Returns its error if that concerns only this znode, and throws a CommandFailure otherwise. */
export async function writeToShim(
  shim: ZookeeperSession,
  path: string,
  call: ZookeeperCall<unknown>,
): Promise<ZookeeperError | undefined> {
  const result = await shim.request(call);
  if (result.ok) return undefined;
  if (REJECTIONS.includes(result.error)) return result.error;
  if (result.error !== 'QuotaExceeded') throw zookeeperFailure(`failed to write ${path} to the shim`, result.error);
  const remedy =
    'raise zookeeper.tree.bytes.max on the controllers, or the quota of the path, and run the command again';
  throw new CommandFailure(1, `failed to write ${printable(path)} to the shim: QuotaExceeded; ${remedy}`);
}
