import { errorCode, errorInfo, type ErrorName } from '@milena/model';
import { RESPONSE_ITEM_SOURCES, type ResponseItemSources } from './response-item-sources';
import type { Api, RequestOf, ResponseInputOf } from './api';
import type { Field, Fields } from './field';
import { includesVersion, NO_VERSIONS } from './version-range';

type Item = Readonly<Record<string, unknown>>;

/**
 * Matches the fields that identify a response item. If the request lists bare names or numbers, the item's first such
 * field takes the value.
 */
const IDENTIFYING_FIELDS =
  /^(name|topic|topicId|topicName|index|partition|partitionIndex|partitionId|groupId|key|transactionalId|producerId|user|resourceType|resourceName|entity)$/;
/** Maps a response field to its request field where their names differ. */
const REQUEST_FIELD_NAMES: Readonly<Record<string, string>> = {
  partitionIndex: 'partition',
  user: 'name',
  topicName: 'name',
};
/** Matches the numeric fields that are -1 in an error response. */
const UNKNOWN = /^(baseOffset|committedOffset|highWatermark|lowWatermark|nodeId|port|producerId|producerEpoch)$/;
/**
 * APIs whose top-level error code means something else (fetch session, rebootstrap), so only their items get the error.
 */
const ITEMS_ONLY = new Set(['Fetch', 'Metadata']);

interface ErrorResponseContext {
  readonly error: ErrorName;
  readonly version: number;
  readonly items: ResponseItemSources;
  /** Cache of `errorItemBuilder`. */
  readonly errorBuilders: Map<Fields, (item: unknown) => Item>;
}

/** Builds the error response to a request, with `error` set on every requested item (Kafka's `getErrorResponse`). */
export function errorResponseOf<A extends Api>(
  api: A,
  version: number,
  request: RequestOf<A>,
  error: ErrorName,
): ResponseInputOf<A> {
  const rejected = errorFields(api.response, request as Item, {
    error,
    version,
    items: RESPONSE_ITEM_SOURCES[api.name] ?? {},
    errorBuilders: new Map(),
  });
  return (ITEMS_ONLY.has(api.name) ? { ...rejected, errorCode: 0 } : rejected) as ResponseInputOf<A>;
}

function errorFields(fields: Fields, requested: Item, errorOptions: ErrorResponseContext): Item {
  return Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [name, valueOf(name, field, requested, errorOptions)]),
  );
}

function valueOf(
  name: string,
  { shape, defaultValue, tag, nullableIn }: Field,
  requested: Item,
  errorOptions: ErrorResponseContext,
): unknown {
  if (name === 'errorCode' || name === 'partitionErrorCode') return errorCode(errorOptions.error);
  if (name === 'acknowledgeErrorCode' && itemsAt(requested, 'acknowledgementBatches').length > 0)
    return errorCode(errorOptions.error);
  if (name === 'errorMessage') return errorInfo(errorOptions.error).text;
  if (shape.kind === 'struct' && tag === undefined && nullableIn === NO_VERSIONS)
    return errorFields(shape.fields, {}, errorOptions);
  const sources = errorOptions.items[name];
  if (shape.kind !== 'array' || sources === undefined) return UNKNOWN.test(name) ? -1 : defaultValue;
  const listed =
    typeof sources === 'string'
      ? itemsAt(requested, sources)
      : ([] as unknown[]).concat(...sources.map((path) => itemsAt(requested, path)));
  return listed.length === 0 ? [] : listed.map(errorItemBuilder(shape.fields, errorOptions));
}

/**
 * Returns a function that builds one error item. Common fields are computed once, because a request may have tens of
 * thousands of items.
 */
function errorItemBuilder(fields: Fields, errorOptions: ErrorResponseContext): (item: unknown) => Item {
  const known = errorOptions.errorBuilders.get(fields);
  if (known !== undefined) return known;
  const common = errorFields(fields, {}, errorOptions);
  const varying = Object.entries(fields).filter(
    ([name]) => name in errorOptions.items || name === 'acknowledgeErrorCode',
  );
  const names = Object.keys(fields).filter((name) => IDENTIFYING_FIELDS.test(name));
  const mayBeNull = (name: string) => includesVersion(fields[name]?.nullableIn ?? NO_VERSIONS, errorOptions.version);
  const errorBuilder = (item: unknown): Item => {
    const rejected: Record<string, unknown> = { ...common };
    if (typeof item !== 'object') return Object.assign(rejected, { [names[0] ?? '']: item });
    const requested = item as Item;
    for (const [name, field] of varying) rejected[name] = valueOf(name, field, requested, errorOptions);
    for (const name of names) {
      const value = requested[name in requested ? name : (REQUEST_FIELD_NAMES[name] ?? name)];
      if (value === null ? mayBeNull(name) : value !== undefined) rejected[name] = value;
    }
    return rejected;
  };
  errorOptions.errorBuilders.set(fields, errorBuilder);
  return errorBuilder;
}

function itemsAt(requested: Item, path: string): readonly unknown[] {
  if (!path.includes('.')) return (requested[path] ?? []) as readonly unknown[];
  return path
    .split('.')
    .reduce<unknown[]>((found, name) => found.flatMap((each) => (each as Item)[name] ?? []), [requested]);
}
