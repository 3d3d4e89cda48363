import { listConfigResources } from '@milena/kafka-protocol';
import type { ConfigResourceType, MetadataImage } from '@milena/metadata';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { CONFIG_RESOURCE_NUMBERS, configurableType } from './config-resource-number';

/** First version that can list resource types other than client metrics subscriptions. */
const ALL_TYPES_SINCE = 1;
const ALL_TYPES = Object.values(CONFIG_RESOURCE_NUMBERS);

/**
 * ListConfigResources: lists every topic and broker, and the groups and client metrics subscriptions that have configs.
 */
export const listConfigResourcesApi: ApiHandler<typeof listConfigResources> = {
  api: listConfigResources,
  handle({ resourceTypes }, { broker, apiVersion }) {
    const every = resourceTypes.length === 0 ? ALL_TYPES : resourceTypes;
    const wanted = apiVersion < ALL_TYPES_SINCE ? [CONFIG_RESOURCE_NUMBERS.CLIENT_METRICS] : every;
    const types = [...new Set(wanted)].map((number) => configurableType(number));
    if (types.some((type) => !type.ok)) {
      return { throttleTimeMs: 0, errorCode: errorCode('UNSUPPORTED_VERSION'), configResources: [] };
    }
    const image = broker.image();
    const configResources = types.flatMap((type) =>
      type.ok
        ? resourceNames(image, type.value).map((resourceName) => ({
            resourceName,
            resourceType: CONFIG_RESOURCE_NUMBERS[type.value],
          }))
        : [],
    );
    return { throttleTimeMs: 0, errorCode: 0, configResources };
  },
};

function resourceNames(image: MetadataImage, wanted: ConfigResourceType): readonly string[] {
  if (wanted === 'TOPIC') return [...image.topics()].map(({ name }) => name);
  if (wanted === 'BROKER') return image.brokers().map(({ id }) => String(id));
  return [...image.configuredResources()].filter(({ type }) => type === wanted).map(({ name }) => name);
}
