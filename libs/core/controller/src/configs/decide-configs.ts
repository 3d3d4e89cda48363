import type { ServerConfig } from '@milena/config-schema';
import { configResourceKey, type ConfigRecord, type ConfigResource, type MetadataImage } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import type { Decision } from '../decision';
import { configConsequences } from '../partitions/config-consequences';

/** The inputs of a config change other than the image and the request. */
export interface AlterConfigsContext {
  readonly defaults: ControllerDefaults;
  /** The controller's static configuration, from which unset keys inherit their values. */
  readonly server: ServerConfig;
}

/** AlterConfigs and IncrementalAlterConfigs response: one outcome per resource, in request order. */
export interface AlterConfigsResponse {
  readonly resources: readonly { readonly resource: ConfigResource; readonly result: Result<null> }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** The complete dynamic configuration that a resource should have after the request. */
export type WantedConfig = ReadonlyMap<string, string>;

/** One resource of a config request. */
interface ResourceDecision {
  readonly resource: ConfigResource;
  /** Number of keys that the request names for the resource. */
  readonly size: number;
  entries(): Result<WantedConfig>;
}

/** Maximum number of config keys per request. Keeps the atomic batch small enough to replicate. */
const MAX_CONFIG_CHANGES = 10_000;

/**
 * Returns the records that change each resource from its current to its requested configuration, followed by the
 * resulting partition changes (see `configConsequences`).
 */
export function decideConfigs(
  image: MetadataImage,
  wanted: readonly ResourceDecision[],
  { validateOnly }: { readonly validateOnly: boolean },
  { defaults }: AlterConfigsContext,
): Decision<AlterConfigsResponse> {
  const keys = wanted.map(({ resource }) => configResourceKey(resource));
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  const isExcessive = wanted.reduce((sum, { size }) => sum + size, 0) > MAX_CONFIG_CHANGES;
  const records: ConfigRecord[] = [];
  const resources = wanted.map(({ resource, entries }, index) => {
    const after =
      (counts.get(keys[index] ?? '') ?? 0) > 1
        ? failure('INVALID_REQUEST', 'duplicate resource in the request')
        : isExcessive
          ? failure('POLICY_VIOLATION', `more than ${MAX_CONFIG_CHANGES} keys in one request`)
          : entries();
    if (!after.ok) return { resource, result: after };
    records.push(...differences(resource, image.config(resource), after.value));
    return { resource, result: success(null) };
  });
  const respond: Decision<AlterConfigsResponse>['respond'] = (appended) => ({
    resources,
    metadataOffset: appended?.lastOffset ?? NO_OFFSET,
  });
  if (validateOnly) return { records: [], respond };
  const { records: consequences, ...rest } = configConsequences(image, records, defaults);
  return { records: [...records, ...consequences], respond, ...rest };
}

function differences(
  { type: resourceType, name: resourceName }: ConfigResource,
  before: ReadonlyMap<string, string>,
  after: WantedConfig,
): readonly ConfigRecord[] {
  const record = (name: string): ConfigRecord => ({ type: 'ConfigRecord', resourceType, resourceName, name });
  const removed = [...before.keys()].filter((name) => !after.has(name)).map(record);
  const set = [...after].filter(([name, value]) => before.get(name) !== value);
  return [...removed, ...set.map(([name, value]) => ({ ...record(name), value }))];
}
