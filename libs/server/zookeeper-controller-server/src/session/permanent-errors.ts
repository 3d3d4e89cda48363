import type { ZookeeperError } from '@milena/zookeeper';

const FINAL: ReadonlySet<ZookeeperError> = new Set<ZookeeperError>([
  'NoAuth',
  'AuthFailed',
  'InvalidACL',
  'BadArguments',
]);

/** Whether an error is permanent, so that retrying the request is pointless. */
export function isPermanentError(error: ZookeeperError): boolean {
  return FINAL.has(error);
}
