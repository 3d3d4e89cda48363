import { Map } from 'immutable';
import { ConfigRecordSchema } from '@milena/proto/metadata/records';
import { recordMessage } from '../codec/record-message';
import { configResourceTypeOnWire } from '../codec/wire-values';
import { configResourceKey, type ConfigResource, type ConfigResourceType } from '../config-resource';
import type { PartTable, RecordTypes } from './record-type';
import { sortedBy } from './sorted-by';

/** One key of a resource's configuration is set, or removed when `value` is absent. */
export interface ConfigRecord {
  readonly type: 'ConfigRecord';
  readonly resourceType: ConfigResourceType;
  readonly resourceName: string;
  readonly name: string;
  readonly value?: string;
}

export interface ConfigParts {
  /** The resources that have a configuration, by `configResourceKey`. */
  configs: Map<string, { readonly resource: ConfigResource; readonly entries: Map<string, string> }>;
}

export interface ConfigDraft extends ConfigParts {
  readonly changedConfigs: globalThis.Map<string, ConfigResource>;
}

export const CONFIG_RECORD_TYPES: RecordTypes<ConfigRecord, ConfigDraft> = {
  ConfigRecord: {
    id: 4,
    message: recordMessage(
      ConfigRecordSchema,
      ({ resourceType, resourceName, name, value }: ConfigRecord) => ({
        resourceType: configResourceTypeOnWire.toWire(resourceType),
        resourceName,
        name,
        ...(value === undefined ? {} : { value }),
      }),
      ({ resourceType, resourceName, name, value }) => ({
        type: 'ConfigRecord',
        resourceType: configResourceTypeOnWire.fromWire(resourceType),
        resourceName,
        name,
        ...(value === undefined ? {} : { value }),
      }),
    ),
    replay: (draft, { resourceType, resourceName, name, value }) => {
      const resource: ConfigResource = { type: resourceType, name: resourceName };
      const key = configResourceKey(resource);
      const configs = draft.configs.asMutable();
      const before = configs.get(key)?.entries ?? Map<string, string>();
      const entries = value === undefined ? before.delete(name) : before.set(name, value);
      draft.configs = entries.isEmpty() ? configs.delete(key) : configs.set(key, { resource, entries });
      draft.changedConfigs.set(key, resource);
    },
  },
};

export const CONFIG_PARTS: PartTable<ConfigParts, ConfigRecord> = {
  configs: {
    empty: Map(),
    *snapshot(configs) {
      for (const [, { resource, entries }] of sortedBy(configs, ([key]) => key)) {
        for (const [name, value] of sortedBy(entries, ([key]) => key)) {
          yield { type: 'ConfigRecord', resourceType: resource.type, resourceName: resource.name, name, value };
        }
      }
    },
  },
};
