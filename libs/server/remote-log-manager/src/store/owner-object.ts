import type { Uuid } from '@milena/model';

/** The key of the object that names the cluster which owns the prefix. */
export const OWNER_KEY = 'owner.json';
export const OWNER_BYTES_MAX = 64 * 1024;

/** The cluster that owns a prefix. Only `storageId` decides; `clusterId` is for the operator. */
export interface Owner {
  readonly storageId: Uuid;
  readonly clusterId: string;
}

/** The content of the owner object. It is JSON so that an operator can read it, and write it again if it is lost. */
export function ownerText({ storageId, clusterId }: Owner): string {
  return JSON.stringify({ storageId, clusterId });
}

/** Parses the untrusted content of an owner object. Returns undefined if it is not valid. */
export function parseOwner(bytes: Buffer): Owner | undefined {
  try {
    const { storageId, clusterId } = JSON.parse(bytes.toString()) as Partial<Record<keyof Owner, unknown>>;
    return typeof storageId === 'string' && typeof clusterId === 'string' ? { storageId, clusterId } : undefined;
  } catch {
    return undefined;
  }
}
