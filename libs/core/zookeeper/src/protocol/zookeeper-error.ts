/** ZooKeeper error codes, named after KeeperException.Code. */
export const ZOOKEEPER_ERRORS = {
  SystemError: -1,
  RuntimeInconsistency: -2,
  ConnectionLoss: -4,
  MarshallingError: -5,
  Unimplemented: -6,
  OperationTimeout: -7,
  BadArguments: -8,
  NoNode: -101,
  NoAuth: -102,
  BadVersion: -103,
  NoChildrenForEphemerals: -108,
  NodeExists: -110,
  NotEmpty: -111,
  SessionExpired: -112,
  InvalidACL: -114,
  AuthFailed: -115,
  NotReadOnly: -119,
  NoWatcher: -121,
  ReconfigDisabled: -123,
  SessionClosedRequireSaslAuth: -124,
  QuotaExceeded: -125,
  ThrottledOp: -127,
} as const;

/** Name of a ZooKeeper error code. */
export type ZookeeperError = keyof typeof ZOOKEEPER_ERRORS;

const ERRORS = new Map<number, ZookeeperError>(
  Object.entries(ZOOKEEPER_ERRORS).map(([name, number]) => [number, name as ZookeeperError]),
);

/** Returns the name of an error code. Unknown codes map to SystemError. */
export function errorOf(number: number): ZookeeperError {
  return ERRORS.get(number) ?? 'SystemError';
}
