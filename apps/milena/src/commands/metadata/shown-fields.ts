import { isUtf8 } from 'node:buffer';
import { mayBeSecret } from '@milena/config-schema';

/**
 * Formats a record's fields for display: bytes as text if they are valid UTF-8, otherwise as base64. Omits secrets:
 * ZooKeeper session passwords, SCRAM keys and sensitive broker config values.
 */
export function shownFields(fields: object): Readonly<Record<string, unknown>> {
  const shown = Object.entries(fields).filter(([name]) => !isSecret(name, fields));
  return Object.fromEntries(shown.map(([name, value]) => [name, shownValue(value)]));
}

function shownValue(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return isUtf8(value) ? value.toString() : { base64: value.toString('base64') };
  if (Array.isArray(value)) return value.map(shownValue);
  return typeof value === 'object' && value !== null ? shownFields(value) : value;
}

function isSecret(
  field: string,
  { resourceType, name = '' }: { readonly resourceType?: string; readonly name?: string },
): boolean {
  if (field !== 'value' || resourceType !== 'BROKER') return ['password', 'storedKey', 'serverKey'].includes(field);
  return mayBeSecret(name);
}
