export { AuthenticationFailure, CommandFailure, DenialFailure, type DeniedResourceType } from './command-failure';
export { DEFAULT_CONTROLLER, type ConnectionFlags, type GatewayOptions } from './connection/connection-flags';
export {
  addConnectionOptions,
  addControllerOptions,
  adminCommand,
  callGatewayWhen,
  clusterCommand,
  connectsToBrokers,
  connectsToCluster,
  prepareConnections,
} from './definitions/connection-options';
export { durationMs, timeoutOption } from './definitions/durations';
export { isoTime, pointInTime } from './definitions/iso-time';
export { configValues, keyValues } from './definitions/key-value';
export { MilenaCommand } from './definitions/milena-command';
export {
  count,
  countOrNone,
  nodeId,
  nonNegativeInteger,
  outputOption,
  partitionIndex,
  positiveInt32,
  repeated,
  repeatedIntegers,
} from './definitions/option-kinds';
export { partitionNumber, placement } from './definitions/partition-numbers';
export { type ProgramContext } from './definitions/program-context';
export { idIn, resourceId, resourceIds } from './definitions/resource-arguments';
export { dataText, printObject, printRows, tableText, type Column, type OutputFormat } from './output/printer';
export { printable } from '@milena/model';
