import { MalformedInput } from '@milena/bytes';
import type { ResourceConfig } from '@milena/metadata';
import { producerId, type ProducerId } from '@milena/model';
import { integer, jsonBody, mapOf, natural, optional, readJsonBody, required, text } from './json';

/** Feature levels as pairs of name and level. */
export type FeatureLevels = readonly (readonly [name: string, level: number])[];

/** Encodes /config/<type>/<name>: the config overrides of a resource. */
export function configBody(config: ResourceConfig): Buffer {
  return jsonBody({
    version: 1,
    config: Object.fromEntries([...config].sort(([left], [right]) => (left < right ? -1 : 1))),
  });
}

/** Parses /config/<type>/<name>. A znode without data has no overrides. Throws MalformedInput. */
export function readConfigBody(data: Buffer | undefined): ResourceConfig {
  if (data === undefined || data.length === 0) return new Map();
  return required(readJsonBody(data), 'config', mapOf(text));
}

/** Encodes a notification under /config/changes, version 2. `entityPath` is relative to /config, such as `users/a`. */
export function configChangeBody(entityPath: string): Buffer {
  return jsonBody({ version: 2, entity_path: entityPath });
}

/** Encodes /feature, version 2: the finalized feature levels. */
export function featureBody(features: FeatureLevels): Buffer {
  const levels = features.map(([name, level]) => [name, { max_version_level: level }]);
  return jsonBody({ features: Object.fromEntries(levels), version: 2, status: 1 });
}

/** Parses /feature, version 1 or 2. Status 0 (disabled) means that no feature is finalized. Throws MalformedInput. */
export function readFeatureBody(data: Buffer | undefined): FeatureLevels {
  const fields = readJsonBody(data);
  const version = required(fields, 'version', integer);
  const status = required(fields, 'status', integer);
  if (version < 1 || version > 2) throw new MalformedInput(`unsupported version ${version}`);
  if (status === 0) return [];
  if (status !== 1) throw new MalformedInput(`unknown status ${status}`);
  const features = required(fields, 'features', mapOf(mapOf(natural)));
  return [...features].map(([name, levels]) => {
    const level = levels.get('max_version_level');
    if (level === undefined) throw new MalformedInput(`feature ${name} has no max_version_level`);
    return [name, level] as const;
  });
}

/** A block of producer ids allocated to a broker, from `first` (inclusive) to `next` (exclusive). */
export interface ProducerIdBlock {
  readonly brokerId: number;
  readonly first: ProducerId;
  readonly next: ProducerId;
}

/** Encodes /latest_producer_id_block, version 1. */
export function producerIdBlockBody({ brokerId, first, next }: ProducerIdBlock): Buffer {
  return jsonBody({ version: 1, broker: brokerId, block_start: String(first), block_end: String(next - 1) });
}

/** Parses /latest_producer_id_block. Returns undefined if no block has been allocated yet. Throws MalformedInput. */
export function readProducerIdBlockBody(data: Buffer | undefined): ProducerIdBlock | undefined {
  if (data === undefined || data.length === 0) return undefined;
  const fields = readJsonBody(data);
  const id = (name: string): number => {
    const number = Number(required(fields, name, text));
    if (!Number.isSafeInteger(number + 1) || number < 0) throw new MalformedInput(`${name} is not a valid producer id`);
    return number;
  };
  const first = id('block_start');
  const last = id('block_end');
  return { brokerId: optional(fields, 'broker', integer) ?? 0, first: producerId(first), next: producerId(last + 1) };
}
