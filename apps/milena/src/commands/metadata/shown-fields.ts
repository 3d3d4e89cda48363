import { isUtf8 } from 'node:buffer';
import { mayBeSecret } from '@milena/config-schema';

/**
 * What a record says, as people read it: bytes as text where they are text, else as base64. Secrets are left out:
 * passwords of ZooKeeper sessions, SCRAM's keys, sensitive values of brokers.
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
