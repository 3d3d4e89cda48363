export { CommandFailure } from './command-failure';
export { DEFAULT_CONTROLLER, type ConnectionFlags, type GatewayOptions } from './connection/connection-flags';
export { AdminCommand, adminCommand, commandGroup, type Example } from './definitions/admin-command';
export {
  addConnectionOptions,
  addControllerOptions,
  clusterCommand,
  connectsToBrokers,
  connectsToCluster,
  prepareConnections,
} from './definitions/connection-options';
export { isoTime, pointInTime } from './definitions/iso-time';
export { keyValues } from './definitions/key-value';
export {
  count,
  countOrNone,
  nodeId,
  nonNegativeInteger,
  outputOption,
  partitionIndex,
  repeated,
  repeatedIntegers,
} from './definitions/option-kinds';
export { partitionNumber, placement } from './definitions/partition-numbers';
export { type ProgramContext } from './definitions/program-context';
export {
  dataText,
  printable,
  printObject,
  printRows,
  tableText,
  type Column,
  type OutputFormat,
} from './output/printer';
