/** Name of the metadata entry that carries `CallOrigin.metadataOffset`. */
export const METADATA_OFFSET_KEY = 'milena-metadata-offset';

/** Parses the metadata offset that a caller sent; undefined if it is missing or invalid. */
export function incomingMetadataOffset(value: unknown): number | undefined {
  return typeof value === 'string' && /^\d{1,16}$/.test(value) ? Number(value) : undefined;
}
