import type { AclEntry } from '@milena/metadata';
import { CREATOR_ACL, OPEN_ACL, READ_ONLY_ACL } from '@milena/zookeeper';
import { SCRAM_SECRET_PATH, USERS_PATH } from './client-paths';
import { CONFIG_PATHS, CORRUPT_CONFIG_PATH } from './kafka-paths';

/** Returns the ACL to set on a new znode at the given path. */
export type ZnodeAcl = (path: string) => readonly AclEntry[];

/** Subtrees that may contain passwords. */
const SENSITIVE_PATHS = [USERS_PATH, SCRAM_SECRET_PATH, CONFIG_PATHS.BROKER, CORRUPT_CONFIG_PATH, '/delegation_token'];

/** ACL policy that grants all permissions to everyone. */
export const openZnodes: ZnodeAcl = () => OPEN_ACL;

/**
 * ACL policy of Kafka's `zookeeper.set.acl`: only brokers, which share one identity, may write. Other clients may read
 * znodes that contain no passwords.
 */
export const securedZnodes: ZnodeAcl = (path) => {
  const isSensitive = SENSITIVE_PATHS.some((sensitive) => path.startsWith(sensitive));
  return isSensitive ? CREATOR_ACL : [...CREATOR_ACL, ...READ_ONLY_ACL];
};
