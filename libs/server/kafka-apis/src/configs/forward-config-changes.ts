import { changeMetadata } from '@milena/broker-lifecycle';
import type { Rpc } from '@milena/cluster-protocol';
import type { AlterConfigsResponse } from '@milena/controller';
import { configResourceKey, type ConfigResource } from '@milena/metadata';
import { errorCode, failure, type Result } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';
import { BROKER_LOGGER, configurableType } from './config-resource-number';

/** Timeout of the controller request; AlterConfigs and IncrementalAlterConfigs have no timeout field. */
const TIMEOUT_MS = 30_000;
/** Maximum number of resources in one request. */
const RESOURCES_MAX = 10_000;

/** One resource of an AlterConfigs or IncrementalAlterConfigs request. */
export interface RequestedResource<Change> {
  readonly resourceType: number;
  readonly resourceName: string;
  /** Builds the change to send to the controller, or returns the error that prevents sending it. */
  change(resource: ConfigResource): Result<Change>;
  /** Applies the change to this node if the resource is a BROKER_LOGGER. Absent if the API cannot change loggers. */
  readonly alterLoggers: (() => Result<null>) | undefined;
}

interface ChangeRequest<Change> {
  readonly principal: string;
  readonly resources: readonly Change[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

interface ResourceResponse {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Forwards config changes to the active controller. Returns one result per resource, in request order. */
export async function forwardConfigChanges<Change>(
  context: NodeRequestContext,
  rpc: Rpc<ChangeRequest<Change>, AlterConfigsResponse>,
  requested: readonly RequestedResource<Change>[],
  validateOnly: boolean,
): Promise<readonly ResourceResponse[]> {
  if (requested.length > RESOURCES_MAX) {
    const rejected = failure('POLICY_VIOLATION', `more than ${RESOURCES_MAX} resources in one request`);
    return requested.map((resource) => resourceResponse(resource, rejected));
  }
  const request = requested.map((resource) => {
    if (resource.resourceType === BROKER_LOGGER && resource.alterLoggers !== undefined)
      return { resource, local: resource.alterLoggers() };
    const addressed = addressedResource(resource, context);
    if (!addressed.ok) return { resource, change: addressed };
    const named = addressed.value;
    return { resource, key: configResourceKey(named), change: resource.change(named) };
  });
  const resources = request.flatMap(({ change }) => (change?.ok === true ? [change.value] : []));
  const outcomes = resources.length === 0 ? undefined : await sendToController(context, rpc, resources, validateOnly);
  return request.map(({ resource, key = '', change, local }) => {
    if (change === undefined) return resourceResponse(resource, local);
    if (!change.ok) return resourceResponse(resource, change);
    const missing = failure('UNKNOWN_SERVER_ERROR', 'the controller returned no result for this resource');
    const outcome = outcomes?.ok === false ? outcomes : (outcomes?.value.get(key) ?? missing);
    return resourceResponse(resource, outcome);
  });
}

/**
 * Validates the type and name of a resource. A broker accepts only its own BROKER resource and the cluster-wide
 * default, because Kafka's tools contact the target broker. A controller accepts any.
 */
function addressedResource(
  { resourceType, resourceName: name }: Pick<ResourceResponse, 'resourceType' | 'resourceName'>,
  { broker: { nodeId }, endpointType }: NodeRequestContext,
): Result<ConfigResource> {
  const type = configurableType(resourceType);
  if (!type.ok) return type;
  if (endpointType === 'broker' && type.value === 'BROKER' && name !== '' && name !== String(nodeId)) {
    return failure(
      'INVALID_REQUEST',
      `broker ${nodeId} cannot alter the configs of broker '${name}'; send the request to that broker`,
    );
  }
  return { ok: true, value: { type: type.value, name } };
}

async function sendToController<Change>(
  context: NodeRequestContext,
  rpc: Rpc<ChangeRequest<Change>, AlterConfigsResponse>,
  resources: readonly Change[],
  validateOnly: boolean,
): Promise<Result<ReadonlyMap<string, Result<null>>>> {
  const { principal } = context.connection;
  const response = await changeMetadata(context, rpc, { principal, resources, validateOnly, timeoutMs: TIMEOUT_MS });
  if (!response.ok) return response;
  const outcomes = response.value.resources.map(
    ({ resource, result }) => [configResourceKey(resource), result] as const,
  );
  return { ok: true, value: new Map(outcomes) };
}

function resourceResponse(
  { resourceType, resourceName }: Pick<ResourceResponse, 'resourceType' | 'resourceName'>,
  result: Result<null>,
): ResourceResponse {
  return {
    resourceType,
    resourceName,
    errorCode: result.ok ? 0 : errorCode(result.error.code),
    errorMessage: result.ok ? null : result.error.message,
  };
}
