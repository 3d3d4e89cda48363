import { timestampFromMs, type Timestamp } from '@bufbuild/protobuf/wkt';

/** Completes a topic name, or a znode path, to the `resource` of a MetadataService request. */
export function parseResource(text: string): string {
  if (text.startsWith('/')) return `znodes${text}`;
  return text === '' || text.includes('/') ? text : `topics/${text.trim()}`;
}

/** The `point` of ListMetadataState. */
type Point = { case: 'offset'; value: bigint } | { case: 'time'; value: Timestamp } | { case: undefined };

/**
 * Parses an offset, or a time such as `2026-12-28 14:03:59 UTC+01:00`, which without a zone is in the browser's. Empty text
 * selects the present. Returns undefined for other text.
 */
export function parsePoint(text: string): Point | undefined {
  if (text === '') return { case: undefined };
  if (/^\d{1,18}$/.test(text)) return { case: 'offset', value: BigInt(text) };
  const iso = text.replace(/ UTC$/, 'Z').replace(/ UTC(?=[+-])/, '');
  const [, day, clock = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d\S*))?$/.exec(iso) ?? [];
  const ms = day === undefined ? NaN : Date.parse(`${day}T${clock.replace(/[+-]\d\d$/, '$&:00')}`);
  return Number.isNaN(ms) ? undefined : { case: 'time', value: timestampFromMs(ms) };
}
