import { schemaGuidText } from '@milena/model';
import { isJsonObject } from '../records/json-values';
import type { ExtraFields, SchemaContent } from '../records/registry-record';
import { md5 } from './md5';

/** The hashed fields, in the order in which Confluent's registry hashes them. */
const METADATA_FIELDS = ['tags', 'properties', 'sensitive'];
const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules'];
const RULE_FIELDS = ['name', 'doc', 'kind', 'mode', 'type', 'tags', 'params', 'expr', 'onSuccess', 'onFailure'];
const PRESENT = '\x01';

/**
 * Returns the GUID that Confluent's registry derives from a SCHEMA record: the field `md5` if the record has it, and
 * otherwise the MD5 of the text, the references, the metadata and the rules. Records carry it, so it must not change.
 */
export function schemaGuid({ text, references }: SchemaContent, extra: ExtraFields | undefined): string {
  const { md5: stored, metadata, ruleSet } = extra ?? {};
  const given = typeof stored === 'string' ? Buffer.from(stored, 'base64') : undefined;
  if (given?.length === 16) return schemaGuidText(given);
  const referenced = references.map(({ name, subject, version }) => {
    const bytes = Buffer.from(`${name}${subject}\0\0\0\0`);
    bytes.writeInt32BE(version | 0, bytes.length - 4);
    return bytes;
  });
  const contract = fieldsText(metadata, METADATA_FIELDS, PRESENT) + rulesText(ruleSet);
  return schemaGuidText(md5([Buffer.from(text), ...referenced, Buffer.from(contract)]));
}

/** Returns `extra`, with the field `md5` if the record would otherwise have another GUID. */
export function withGuid(content: SchemaContent, extra: ExtraFields | undefined, guid: string) {
  if (schemaGuid(content, extra) === guid) return extra;
  return { ...extra, md5: Buffer.from(guid.replaceAll('-', ''), 'hex').toString('base64') };
}

function rulesText(ruleSet: unknown): string {
  if (!isJsonObject(ruleSet)) return '';
  const rules = RULE_LISTS.flatMap((name) => ruleSet[name]).filter(isJsonObject);
  const texts = rules.map((rule) => fieldsText(rule, RULE_FIELDS, '') + (rule['disabled'] === true ? PRESENT : ''));
  return PRESENT + texts.join('') + sortedText(ruleSet['enableAt']);
}

function fieldsText(fields: unknown, names: readonly string[], prefix: string): string {
  return isJsonObject(fields) ? prefix + names.map((name) => sortedText(fields[name])).join('') : '';
}

/** Joins the strings of a set or a map in their order. `decodeRecord` has limited the depth. */
function sortedText(value: unknown): string {
  if (Array.isArray(value)) return value.map(sortedText).sort().join('');
  if (!isJsonObject(value)) return typeof value === 'string' ? value : '';
  const names = Object.keys(value).sort();
  return names.map((name) => name + sortedText(value[name])).join('');
}
