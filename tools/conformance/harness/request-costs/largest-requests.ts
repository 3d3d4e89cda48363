// Derives the largest requests of a Kafka API from its schema, so that a new API or a new array is covered without an entry.

import type { Fields, Field, Api } from '@milena/kafka-protocol';
import { validValues } from './valid-values.ts';

/** The values of a request's fields, by name. */
export type FieldValues = Record<string, unknown>;

/** A topic that exists. A group has the same name. */
export interface ExistingTopic {
  name: string;
  topicId: string;
}

interface Filling {
  name: (index: number) => string;
  isDistinct: boolean;
}
interface LargeArray {
  path: string[];
  count: number;
  filling: Filling;
}
interface Element {
  index: number;
  filling: Filling;
}
interface RequestKind {
  api: Api;
  version: number;
  existing: ExistingTopic;
}

/** Names that begin like this are denied by an ACL. */
export const DENIED_PREFIX = 'denied';
/** V8 hashes only the length of a longer string, which makes sets of such strings quadratic. */
const LONG_NAME_BYTES = 16_400;
const STRING_BYTES_PER_ELEMENT = 64;
/** Left for the arrays that a request has beside its large one. */
const SPARE_ELEMENTS = 20;

/** APIs that check no ACL per element, so that denied names cost what others do. */
const CLUSTER_APIS =
  /LogDirs|Reassignments|ElectLeaders|Acls|Scram|Quota|GroupState|Markers|Features|Quorum|Voter|Token/;

/** Fields that say which topic, group, user or partition an element is about. */
const IDENTIFYING =
  /^(name|topic|topicName|topicId|groupId|memberId|resourceName|entityName|key|feature|path|subtopologyId|transactionalId|index|partition|partitionIndex|producerId)$/;

/** How the elements of the large array differ: `name` gives the strings of element `index`. */
const FILLINGS: Record<string, Filling> = {
  distinct: { name: (index: number) => `name-${index}`, isDistinct: true },
  repeated: { name: () => '', isDistinct: false },
  denied: { name: (index: number) => `${DENIED_PREFIX}-${index}`, isDistinct: true },
  'long-named': { name: (index: number) => `${index}`.padStart(LONG_NAME_BYTES, 'x'), isDistinct: true },
};

const fieldsIn = (fields: Fields, version: number) =>
  Object.entries(fields).filter(
    ([, { versions, tag }]) => versions.min <= version && version <= versions.max && tag === undefined,
  );

function arrayPaths(fields: Fields, version: number): string[][] {
  return fieldsIn(fields, version).flatMap(([name, { shape }]) => [
    ...(shape.kind === 'array' || shape.kind === 'list' ? [[name]] : []),
    ...('fields' in shape ? arrayPaths(shape.fields, version).map((path) => [name, ...path]) : []),
  ]);
}

/**
 * Builds the requests of one API and version. `values` override those of `validValues`, by field name. A string
 * without a value is `existing.name`, the name of a topic and of a group, and an id is `existing.topicId`.
 */
export function requestBuilder({ api, version, existing, values = {} }: RequestKind & { values?: FieldValues }) {
  const valid: FieldValues = { ...validValues(api.name), ...values };
  function scalar(name: string, type: string, element: Element | undefined) {
    if (element?.filling.isDistinct) {
      if (type === 'string') return element.filling.name(element.index);
      if (type === 'uuid') return `${element.index}`.padStart(21, 'B') + 'A';
      if (type === 'int32' || type.startsWith('int64')) return element.index;
    }
    if (name in valid) return valid[name];
    if (type === 'string') return existing.name;
    if (type === 'uuid') return existing.topicId;
    if (type === 'bytes' || type === 'records') return Buffer.from('x');
    return type === 'bool' ? name.startsWith('include') : 0;
  }

  /** `large` is the array to fill; `element` is set while one of its elements is built, whose own arrays stay empty. */
  function message(entries: readonly [string, Field][], large: LargeArray | undefined, element: Element | undefined) {
    const built: FieldValues = {};
    for (const [name, { shape, defaultValue }] of entries) {
      const inner = large?.path[0] === name ? { ...large, path: large.path.slice(1) } : undefined;
      if (shape.kind === 'scalar') {
        const identity = element !== undefined && IDENTIFYING.test(name) ? element : undefined;
        const hasDefault = defaultValue === null || defaultValue === -1;
        if (identity || name in valid || !hasDefault || name === 'name')
          built[name] = scalar(name, shape.type, identity);
      } else if (inner === undefined && name in valid) built[name] = valid[name];
      else if (shape.kind === 'struct') built[name] = message(fieldsIn(shape.fields, version), inner, element);
      else built[name] = element === undefined ? array(shape, inner) : [];
    }
    return built;
  }

  function array(shape: Extract<Field['shape'], { kind: 'array' | 'list' }>, large: LargeArray | undefined): unknown[] {
    const entries = shape.kind === 'array' ? fieldsIn(shape.fields, version) : [];
    const one = (inner: LargeArray | undefined, element: Element | undefined) =>
      shape.kind === 'array' ? message(entries, inner, element) : scalar('', shape.type, element);
    if (large === undefined || large.path.length > 0) return [one(large, undefined)];
    const { count, filling } = large;
    if (!filling.isDistinct) return new Array<unknown>(count).fill(one(undefined, { index: 0, filling }));
    return Array.from({ length: count }, (_, index) => one(undefined, { index, filling }));
  }

  return (large: LargeArray | undefined) => message(fieldsIn(api.request, version), large, undefined);
}

/**
 * One request for each array of the schema, filled to `elementsMax` with distinct elements, one with the same element
 * repeated, and for the outermost arrays also with denied and with long names. An API without arrays has one request.
 */
export function largestRequests({ api, version, elementsMax, existing }: RequestKind & { elementsMax: number }) {
  const build = (large: LargeArray | undefined) => requestBuilder({ api, version, existing })(large);
  const paths = arrayPaths(api.request, version);
  if (paths.length === 0) return [{ title: 'no arrays', body: () => build(undefined) }];
  const denied = CLUSTER_APIS.test(api.name) ? [] : ['denied'];
  return paths.flatMap((path, index) => {
    const isInnermost = !paths.some((other) => other.length > path.length && other[path.length - 1] === path.at(-1));
    const names = ['distinct', ...(isInnermost ? ['repeated'] : []), ...(index === 0 ? [...denied, 'long-named'] : [])];
    return names.map((name) => {
      // A group of OffsetFetch has a member id too.
      const weight =
        name === 'long-named'
          ? 1 + (api.name === 'OffsetFetch' ? 2 : 1) * Math.floor(LONG_NAME_BYTES / STRING_BYTES_PER_ELEMENT)
          : 1;
      const count = Math.floor((elementsMax - SPARE_ELEMENTS) / weight);
      const title = `${count.toLocaleString('en')} ${name} \`${path.join('.')}\``;
      return { title, body: () => build({ path, count, filling: FILLINGS[name]! }) };
    });
  });
}
