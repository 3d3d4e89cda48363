import type { AclEntry } from '@milena/metadata';
import type { ByteReader, ByteWriter } from '@milena/bytes';
import { readText, readVector } from '../jute/jute-reader';
import { writeText, writeVector } from '../jute/jute-writer';

/** The ACL of every projected znode: read-only for everyone. */
export const READ_ONLY_ACL: readonly AclEntry[] = [{ permissions: 1, scheme: 'world', id: 'anyone' }];

/** ACL that grants all permissions to everyone (ZooKeeper's OPEN_ACL_UNSAFE). */
export const OPEN_ACL: readonly AclEntry[] = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

/** ACL that grants all permissions to the creator only (ZooKeeper's CREATOR_ALL_ACL). Requires authentication. */
export const CREATOR_ACL: readonly AclEntry[] = [{ permissions: 31, scheme: 'auth', id: '' }];

/** Reads an ACL in Jute encoding. */
export function readAcl(reader: ByteReader): AclEntry[] {
  return readVector(reader, 12, (entry) => ({
    permissions: entry.int32(),
    scheme: readText(entry),
    id: readText(entry),
  }));
}

/** Writes an ACL in Jute encoding. */
export function writeAcl(writer: ByteWriter, acl: readonly AclEntry[]): void {
  writeVector(writer, acl, (_, { permissions, scheme, id }) => {
    writer.int32(permissions);
    writeText(writer, scheme);
    writeText(writer, id);
  });
}

/** Replaces the password hash of a `digest` entry by `x`, as ZooKeeper does for a client without the admin permission. */
export function maskedAclEntry(entry: AclEntry): AclEntry {
  return entry.scheme === 'digest' ? { ...entry, id: entry.id.replace(/:.*$/s, ':x') } : entry;
}
