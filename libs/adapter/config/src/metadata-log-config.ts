import type { ServerConfig } from '@milena/config-schema';

/**
 * An idle cluster writes about 15 MB of metadata a day, so this reserve gives the operator hours to free disk space.
 */
const RESERVE_BYTES = 4 * 1024 * 1024;

/** Storage settings of a node's metadata log. An undefined retention value means no limit. */
export interface MetadataLogConfig {
  /** Disk space in bytes that is reserved for the metadata log. */
  readonly reserveBytes: number;
  readonly logConfig: { readonly segmentBytes: number; readonly segmentMs: number };
  readonly retention: { readonly bytes: number | undefined; readonly ms: number | undefined };
}

/** Reads the `metadata.*` configs for the segments and retention of the metadata log. */
export function metadataLogConfig(server: ServerConfig): MetadataLogConfig {
  return {
    reserveBytes: RESERVE_BYTES,
    logConfig: {
      segmentBytes: server.number('metadata.log.segment.bytes'),
      segmentMs: server.number('metadata.log.segment.ms'),
    },
    retention: {
      bytes: unlessUnlimited(server.number('metadata.max.retention.bytes')),
      ms: unlessUnlimited(server.number('metadata.max.retention.ms')),
    },
  };
}

function unlessUnlimited(value: number): number | undefined {
  return value < 0 ? undefined : value;
}
