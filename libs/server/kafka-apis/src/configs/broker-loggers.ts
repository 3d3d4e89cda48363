import type { DescribedConfig } from '@milena/config-schema';
import type { ConfigChange } from '@milena/controller';
import { failure, LOG_LEVELS, success, type LogLevel, type Result } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';
import type { LogLevelControl } from '../api-ports';

/** Milena has one log level per process, which Kafka's tools see as the root logger. */
const ROOT = 'root';

/** Describes the BROKER_LOGGER resource of this node (KIP-412). */
export function describeLoggers(name: string, context: NodeRequestContext): Result<readonly DescribedConfig[]> {
  const control = logLevelControl(name, context);
  if (!control.ok) return control;
  const value = control.value.logLevel.toUpperCase();
  return success([
    {
      name: ROOT,
      value,
      source: 'logger',
      readOnly: false,
      sensitive: false,
      type: undefined,
      doc: undefined,
      synonyms: [],
    },
  ]);
}

/** Changes the log level of this node until it restarts, with the errors of Kafka's RuntimeLoggerManager (KIP-412). */
export function alterLoggers(
  name: string,
  { changes, validateOnly }: { readonly changes: readonly ConfigChange[]; readonly validateOnly: boolean },
  context: NodeRequestContext,
): Result<null> {
  const denial = context.endpointType === 'controller' ? context.access.denial('CLUSTER_ACTION', 'CLUSTER') : undefined;
  if (denial !== undefined) return failure(denial, 'changing the log level of a controller requires CLUSTER_ACTION');
  if (new Set(changes.map((change) => change.name)).size < changes.length)
    return failure('INVALID_REQUEST', 'the request names a logger twice');
  const control = logLevelControl(name, context);
  if (!control.ok) return control;
  let level: LogLevel | undefined;
  for (const change of changes) {
    const requested = requestedLevel(change);
    if (!requested.ok) return requested;
    level = requested.value;
  }
  if (level !== undefined && !validateOnly) control.value.setLogLevel(level, context.connection.principal);
  return success(null);
}

function requestedLevel({ name, operation, value }: ConfigChange): Result<LogLevel> {
  if (operation === 'APPEND' || operation === 'SUBTRACT')
    return failure('INVALID_REQUEST', `the ${operation} operation is not allowed for a logger`);
  if (operation === 'SET' && value === undefined) return failure('INVALID_REQUEST', `logger ${name} needs a level`);
  if (name !== ROOT) return failure('INVALID_CONFIG', `logger ${name} does not exist; the only logger is ${ROOT}`);
  if (operation === 'DELETE') return failure('INVALID_REQUEST', `the level of the ${ROOT} logger cannot be removed`);
  const level = LOG_LEVELS.find((each) => each.toUpperCase() === value);
  if (level !== undefined) return success(level);
  return failure(
    'INVALID_CONFIG',
    `${value} is not a log level; the levels are ${LOG_LEVELS.join(', ').toUpperCase()}`,
  );
}

function logLevelControl(name: string, { broker: { nodeId }, ports }: NodeRequestContext): Result<LogLevelControl> {
  if (name !== String(nodeId))
    return failure(
      'INVALID_REQUEST',
      `node ${nodeId} cannot access the loggers of node '${name}'; send the request to that node`,
    );
  if (ports.logging !== undefined) return success(ports.logging);
  return failure('INVALID_REQUEST', 'an embedded broker has no log level of its own');
}
