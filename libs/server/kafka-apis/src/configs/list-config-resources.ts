import { listConfigResources } from '@milena/kafka-protocol';
import type { ConfigResourceType, MetadataImage } from '@milena/metadata';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { BROKER_LOGGER, CONFIG_RESOURCE_NUMBERS, configurableType } from './config-resource-number';

/** First version that can list resource types other than client metrics subscriptions. */
const ALL_TYPES_SINCE = 1;
const ALL_TYPES = [...Object.values(CONFIG_RESOURCE_NUMBERS), BROKER_LOGGER];

/**
 * ListConfigResources: lists every topic, broker and broker logger, and the groups and client metrics subscriptions that
 * have configs.
 */
export const listConfigResourcesApi: ApiHandler<typeof listConfigResources> = {
  api: listConfigResources,
  handle({ resourceTypes }, { broker, apiVersion }) {
    const every = resourceTypes.length === 0 ? ALL_TYPES : resourceTypes;
    const wanted = apiVersion < ALL_TYPES_SINCE ? [CONFIG_RESOURCE_NUMBERS.CLIENT_METRICS] : every;
    const image = broker.image();
    const configResources: { resourceName: string; resourceType: number }[] = [];
    for (const resourceType of new Set(wanted)) {
      // Every broker has loggers.
      const type = configurableType(resourceType === BROKER_LOGGER ? CONFIG_RESOURCE_NUMBERS.BROKER : resourceType);
      if (!type.ok) return { throttleTimeMs: 0, errorCode: errorCode('UNSUPPORTED_VERSION'), configResources: [] };
      for (const resourceName of resourceNames(image, type.value)) configResources.push({ resourceName, resourceType });
    }
    return { throttleTimeMs: 0, errorCode: 0, configResources };
  },
};

function resourceNames(image: MetadataImage, wanted: ConfigResourceType): readonly string[] {
  if (wanted === 'TOPIC') return [...image.topics()].map(({ name }) => name);
  if (wanted === 'BROKER') return image.brokers().map(({ id }) => String(id));
  return [...image.configuredResources()].filter(({ type }) => type === wanted).map(({ name }) => name);
}
