import { isUtf8 } from 'node:buffer';
import { mayBeSecret } from '@milena/config-schema';
import { maskedAclEntry } from '@milena/zookeeper';

const SECRET_FIELDS: readonly string[] = ['password', 'salt', 'storedKey', 'serverKey', 'privateKeyPem'];

/**
 * Formats a record's fields for display: bytes as text if they are valid UTF-8, otherwise as base64. Omits secrets:
 * ZooKeeper session passwords and digest hashes, SCRAM salts and keys, the password and key of a mirror link, and
 * sensitive broker config values. With
 * `hidesData`, the data of a znode is replaced by its `dataLength` in bytes.
 */
export function shownFields(fields: object, { hidesData = false } = {}): Readonly<Record<string, unknown>> {
  const shownValue = (value: unknown): unknown => {
    if (Buffer.isBuffer(value)) return isUtf8(value) ? value.toString() : { base64: value.toString('base64') };
    if (Array.isArray(value)) return value.map(shownValue);
    return typeof value === 'object' && value !== null ? shownFields(value, { hidesData }) : value;
  };
  const entries = Object.entries(isAclEntry(fields) ? maskedAclEntry(fields) : fields);
  return Object.fromEntries(
    entries
      .filter(([name]) => !isSecret(name, fields))
      .map(([name, value]: [string, unknown]) =>
        hidesData && name === 'data' && Buffer.isBuffer(value)
          ? ['dataLength', value.length]
          : [name, shownValue(value)],
      ),
  );
}

function isAclEntry(fields: object): fields is Parameters<typeof maskedAclEntry>[0] {
  return 'scheme' in fields && 'id' in fields;
}

/** Whether a field of a record is a secret. */
export function isSecret(
  field: string,
  { resourceType, name = '' }: { readonly resourceType?: string; readonly name?: string },
): boolean {
  return field === 'value' && resourceType === 'BROKER' ? mayBeSecret(name) : SECRET_FIELDS.includes(field);
}
