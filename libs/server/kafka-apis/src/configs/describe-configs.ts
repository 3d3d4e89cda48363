import { serverConfigLayers } from '@milena/broker-lifecycle';
import {
  describeBrokerConfigEntries,
  describeClientMetricsConfigEntries,
  describeClusterConfigEntries,
  CONFIG_SOURCES,
  describeGroupConfigEntries,
  describeTopicConfigEntries,
  type DescribedConfig,
  type ValueType,
} from '@milena/config-schema';
import { topicNameError } from '@milena/controller';
import { describeConfigs, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { ORIGIN_CONFIG, originOf } from '@milena/mirror';
import { errorCode, failure, success, unreachable, type Result } from '@milena/model';
import type { NodeContext } from '../broker-context';
import type { NodeApiHandler, NodeRequestContext } from '../api-handler';
import { describeLoggers } from './broker-loggers';
import { BROKER_LOGGER, configurableType } from './config-resource-number';
import { mapInSlices } from '../map-in-slices';

type Request = RequestOf<typeof describeConfigs>;
type RequestedResource = Request['resources'][number];
type ResourceResponse = ResponseInputOf<typeof describeConfigs>['results'][number];
type LineResponse = ResourceResponse['configs'][number];

/** Kafka's ids of config value types (ConfigType). */
const TYPE_NUMBERS: Readonly<Record<ValueType, number>> = {
  boolean: 1,
  string: 2,
  enum: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};
const UNKNOWN_TYPE = 0;

/**
 * DescribeConfigs: the effective values and sources of the configs of topics, brokers, broker loggers, groups and client
 * metrics subscriptions. A broker describes only itself; the empty broker name means the cluster-wide defaults.
 * Duplicate resources are described once.
 */
export const describeConfigsApi: NodeApiHandler<typeof describeConfigs> = {
  api: describeConfigs,
  async handle(request, context) {
    const resources = new Map<string, RequestedResource>();
    await mapInSlices(context, request.resources, (resource) =>
      resources.set(`${resource.resourceType} ${resource.resourceName}`, resource),
    );
    const results = await mapInSlices(context, resources.values(), (resource) =>
      resourceResponse(resource, request, context),
    );
    return { throttleTimeMs: 0, results };
  },
};

function resourceResponse(
  resource: RequestedResource,
  request: Request,
  context: NodeRequestContext,
): ResourceResponse {
  const { resourceType, resourceName, configurationKeys } = resource;
  const described =
    resourceType === BROKER_LOGGER ? describeLoggers(resourceName, context) : linesOf(resource, context.broker);
  if (!described.ok) {
    const { code, message } = described.error;
    return { resourceType, resourceName, errorCode: errorCode(code), errorMessage: message, configs: [] };
  }
  const wanted = configurationKeys === null || configurationKeys.length === 0 ? undefined : new Set(configurationKeys);
  const shown = described.value.filter(({ name }) => wanted === undefined || wanted.has(name));
  const configs = shown.map((line) => lineResponse(line, request));
  if (wanted?.has(ORIGIN_CONFIG) === true) configs.push(...originLines(resource, context.broker));
  return { resourceType, resourceName, errorCode: 0, configs };
}

function originLines({ resourceType, resourceName }: RequestedResource, broker: NodeContext): LineResponse[] {
  const type = configurableType(resourceType);
  const value = type.ok && type.value === 'TOPIC' ? originOf(broker.image(), resourceName) : undefined;
  if (value === undefined) return [];
  const fixed = { readOnly: true, configSource: CONFIG_SOURCES.default, isSensitive: false, documentation: null };
  return [{ name: ORIGIN_CONFIG, value, ...fixed, synonyms: [], configType: TYPE_NUMBERS.string }];
}

function linesOf(
  { resourceType, resourceName: name }: RequestedResource,
  broker: NodeContext,
): Result<readonly DescribedConfig[]> {
  const type = configurableType(resourceType);
  if (!type.ok) return type;
  const image = broker.image();
  switch (type.value) {
    case 'TOPIC':
      return topicLines(name, broker);
    case 'BROKER':
      return brokerLines(name, broker);
    case 'GROUP':
      if (name === '') return failure('INVALID_REQUEST', 'the group name must not be empty');
      return success(
        describeGroupConfigEntries(image.config({ type: 'GROUP', name }), serverConfigLayers(image, broker.config)),
      );
    case 'CLIENT_METRICS':
      if (name === '') return failure('INVALID_REQUEST', 'the client metrics subscription name must not be empty');
      return success(describeClientMetricsConfigEntries(image.config({ type: 'CLIENT_METRICS', name })));
    default:
      return unreachable(type.value);
  }
}

function topicLines(name: string, broker: NodeContext): Result<readonly DescribedConfig[]> {
  const image = broker.image();
  if (image.topicByName(name) === undefined) {
    const rejection = topicNameError(name);
    if (rejection !== undefined) return { ok: false, error: rejection };
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic '${name}' does not exist`);
  }
  return success(
    describeTopicConfigEntries(image.config({ type: 'TOPIC', name }), serverConfigLayers(image, broker.config)),
  );
}

function brokerLines(name: string, broker: NodeContext): Result<readonly DescribedConfig[]> {
  const layers = serverConfigLayers(broker.image(), broker.config);
  if (name === '') return success(describeClusterConfigEntries(layers.cluster));
  if (name === String(broker.nodeId)) return success(describeBrokerConfigEntries(layers));
  return failure(
    'INVALID_REQUEST',
    `broker ${broker.nodeId} cannot describe the configs of broker '${name}'; send the request to that broker`,
  );
}

function lineResponse(line: DescribedConfig, { includeSynonyms, includeDocumentation }: Request): LineResponse {
  return {
    name: line.name,
    value: line.value ?? null,
    readOnly: line.readOnly,
    configSource: CONFIG_SOURCES[line.source],
    isSensitive: line.sensitive,
    synonyms: includeSynonyms
      ? line.synonyms.map(({ name, value, source }) => ({ name, value: value ?? null, source: CONFIG_SOURCES[source] }))
      : [],
    configType: line.type === undefined ? UNKNOWN_TYPE : TYPE_NUMBERS[line.type],
    // Kafka leaves the field of a logger at its default, the empty string.
    documentation: line.source === 'logger' ? '' : includeDocumentation ? (line.doc ?? null) : null,
  };
}
