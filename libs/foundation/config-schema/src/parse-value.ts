import { unreachable } from '@milena/model';
import type { KeyDefinition } from './key-definition';

/** Bit widths of Kafka's integer config types. */
const BITS = { short: 16, int: 32, long: 64 } as const;

/** A parsed config value, or an error message that continues a sentence beginning with the config name. */
export type ParsedText =
  | { readonly ok: true; readonly value: boolean | number | string | readonly string[] }
  | { readonly ok: false; readonly message: string };

/**
 * Parses and validates a config value against its definition. A long above 2^53 is clamped, so only its text is exact.
 */
export function parseValue(definition: KeyDefinition, text: string): ParsedText {
  const trimmed = text.trim();
  switch (definition.type) {
    case 'boolean':
      return parseBoolean(definition, trimmed);
    case 'short':
    case 'int':
    case 'long':
      return parseInteger(definition, trimmed, BITS[definition.type]);
    case 'double':
      return parseDouble(definition, trimmed);
    case 'enum':
      return parseEnum(definition, trimmed);
    case 'list':
      return parseList(definition, trimmed);
    case 'string':
    case 'class':
    case 'password':
      return parseText(definition, trimmed);
    default:
      return unreachable(definition.type);
  }
}

/** Parses an integer of any size without loss of precision. */
export function exactInteger(text: string): bigint {
  return BigInt(text.startsWith('+') ? text.slice(1) : text);
}

/** Describes the valid values of a config, such as `an integer of 1048576 or more, in bytes`. */
export function validValuesText(definition: KeyDefinition): string {
  const unit = definition.unit === undefined ? '' : `, in ${definition.unit}`;
  switch (definition.type) {
    case 'boolean':
      return (definition.values ?? ['true', 'false']).join(' or ');
    case 'short':
    case 'int':
    case 'long':
      return `an integer${rangeText(definition)}${unit}`;
    case 'double':
      return `a number${rangeText(definition)}${unit}`;
    case 'enum':
      return (definition.values ?? []).join(' or ');
    case 'list':
      if (definition.values !== undefined) return `a list of ${definition.values.join(', ')}`;
      return definition.form?.text ?? 'a list separated by commas';
    case 'string':
    case 'class':
    case 'password':
      return definition.form?.text ?? 'a text';
    default:
      return unreachable(definition.type);
  }
}

function rangeText({ also, ...range }: KeyDefinition): string {
  return also === undefined ? boundsText(range) : `${boundsText(range)}, or ${also}`;
}

function boundsText({ min, max }: Pick<KeyDefinition, 'min' | 'max'>): string {
  if (min !== undefined && max !== undefined) return ` from ${min} to ${max}`;
  if (min !== undefined) return ` of ${min} or more`;
  return max === undefined ? '' : ` of ${max} or less`;
}

function invalidValue(definition: KeyDefinition, text: string): ParsedText {
  const shown = definition.sensitive === true ? '' : ` (got ${JSON.stringify(text)})`;
  return { ok: false, message: `must be ${validValuesText(definition)}${shown}` };
}

function parseBoolean(definition: KeyDefinition, text: string): ParsedText {
  const lower = text.toLowerCase();
  if (!(definition.values ?? ['true', 'false']).includes(lower)) return invalidValue(definition, text);
  return { ok: true, value: lower === 'true' };
}

function parseEnum(definition: KeyDefinition, text: string): ParsedText {
  const value = definition.ignoresCase === true ? text.toLowerCase() : text;
  return definition.values?.includes(value) === true ? { ok: true, value } : invalidValue(definition, text);
}

function parseInteger(definition: KeyDefinition, text: string, bits: number): ParsedText {
  if (!/^[+-]?\d{1,30}$/.test(text)) return invalidValue(definition, text);
  const exact = exactInteger(text);
  if (BigInt.asIntN(bits, exact) !== exact) return invalidValue(definition, text);
  const saturated = Math.min(Math.max(Number(exact), Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
  return withinRange(definition, saturated) ? { ok: true, value: saturated } : invalidValue(definition, text);
}

function parseDouble(definition: KeyDefinition, text: string): ParsedText {
  const value = Number(text);
  const valid = text !== '' && Number.isFinite(value) && withinRange(definition, value);
  return valid ? { ok: true, value } : invalidValue(definition, text);
}

function parseList(definition: KeyDefinition, text: string): ParsedText {
  const parts =
    definition.escapesCommas === true
      ? text.split(/(?<!\\),/).map((item) => item.replaceAll('\\,', ','))
      : text.split(',');
  const items = text === '' ? [] : parts.map((item) => item.trim());
  const { values, form } = definition;
  const valid =
    values !== undefined
      ? items.every((item) => values.includes(item))
      : form === undefined
        ? !items.includes('')
        : hasForm(definition, items.join(','));
  return valid ? { ok: true, value: [...new Set(items)] } : invalidValue(definition, text);
}

function parseText(definition: KeyDefinition, text: string): ParsedText {
  const parsed = text === '' ? undefined : definition.syntax?.(text);
  if (parsed?.ok === false) return { ok: false, message: parsed.error.message };
  return hasForm(definition, text) ? { ok: true, value: text } : invalidValue(definition, text);
}

function hasForm({ form }: KeyDefinition, text: string): boolean {
  return form === undefined || form.pattern.test(text);
}

function withinRange({ min, max, also }: KeyDefinition, value: number): boolean {
  return value === also || ((min === undefined || value >= min) && (max === undefined || value <= max));
}

/** Returns the value of `log.dirs` for the given directories, whose names may contain commas. */
export function directoriesText(directories: readonly string[]): string {
  return directories.map((directory) => directory.replaceAll(',', '\\,')).join();
}

/** Splits the text of a list-valued config at its commas. Items are trimmed, and empty ones are dropped. */
export function listItems(text: string): readonly string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
