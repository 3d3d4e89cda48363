import { listItems } from '@milena/config-schema';
import type { ConfigResource, MetadataImage } from '@milena/metadata';
import { failure, success, unreachable, type Failure, type Result } from '@milena/model';
import type { Decision } from '../decision';
import { configRules, type ConfigRules } from './config-rules';
import {
  decideConfigs,
  type AlterConfigsContext,
  type AlterConfigsResponse,
  type WantedConfig,
} from './decide-configs';

/** An IncrementalAlterConfigs operation. APPEND and SUBTRACT apply only to list-valued keys. */
export type ConfigOperation = 'SET' | 'DELETE' | 'APPEND' | 'SUBTRACT';

/** A change of one key. */
export interface ConfigChange {
  readonly name: string;
  readonly operation: ConfigOperation;
  /** The value to set, or comma-separated list items. Undefined is Kafka's null, which is valid only for DELETE. */
  readonly value: string | undefined;
}

/** The config changes of one resource. They are applied atomically. */
export interface ConfigChanges {
  readonly resource: ConfigResource;
  readonly changes: readonly ConfigChange[];
}

/** IncrementalAlterConfigs. */
export interface IncrementalAlterConfigsRequest {
  readonly principal: string;
  readonly resources: readonly ConfigChanges[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** Handles IncrementalAlterConfigs (KIP-339). Resources succeed or fail independently. */
export function incrementalAlterConfigs(
  image: MetadataImage,
  { resources, validateOnly }: IncrementalAlterConfigsRequest,
  context: AlterConfigsContext,
): Decision<AlterConfigsResponse> {
  const wanted = resources.map(({ resource, changes }) => ({
    resource,
    size: changes.length,
    entries: () => changed(image, resource, changes, context),
  }));
  return decideConfigs(image, wanted, { validateOnly }, context);
}

function changed(
  image: MetadataImage,
  resource: ConfigResource,
  changes: readonly ConfigChange[],
  { server }: AlterConfigsContext,
): Result<WantedConfig> {
  const rules = configRules(image, resource, server);
  if (!rules.ok) return rules;
  const after = new Map(image.config(resource));
  const seen = new Set<string>();
  for (const change of changes) {
    const rejection = seen.has(change.name)
      ? failure('INVALID_REQUEST', `duplicate config key ${change.name}`).error
      : applyChange(after, change, rules.value);
    if (rejection !== undefined) return { ok: false, error: rejection };
    seen.add(change.name);
  }
  const checked = rules.value.check(after);
  return checked.ok ? success(after) : checked;
}

function applyChange(
  after: Map<string, string>,
  { name, operation, value }: ConfigChange,
  rules: ConfigRules,
): Failure | undefined {
  if (operation === 'DELETE') {
    after.delete(name);
    return undefined;
  }
  if (value === undefined) return failure('INVALID_REQUEST', `the value of ${name} must not be null`).error;
  if (operation === 'SET') {
    after.set(name, value);
    return undefined;
  }
  if (!rules.isList(name))
    return failure('INVALID_CONFIG', `cannot ${operation} to ${name}, which is not a list`).error;
  const before = listItems(after.get(name) ?? rules.inherited(name) ?? '');
  // Keep empty items, so that appending an empty value fails validation.
  const named = new Set(value.split(',').map((item) => item.trim()));
  switch (operation) {
    case 'APPEND':
      after.set(name, [...new Set([...before, ...named])].join(','));
      return undefined;
    case 'SUBTRACT':
      after.set(name, before.filter((item) => !named.has(item)).join(','));
      return undefined;
    default:
      return unreachable(operation);
  }
}
