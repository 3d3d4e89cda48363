import type { ServerConfig } from '@milena/config-schema';
import { DEFAULT_CHANGE_BYTES_MAX } from '@milena/zookeeper';

const MIB = 1024 * 1024;
/** Upper bound of `changeBytesMax`. Readers of the metadata log treat a batch above 64 MiB as corrupt. */
const CHANGE_BYTES_CEILING = 56 * MIB;
/** A multi of the shortest operations takes up to this many times its size in the metadata log. */
const EXPANSION_MAX = 4;

/** Sizes, in bytes, that a controller allows so that a request of `zookeeper.jute.maxbuffer` bytes can be written. */
export interface ZnodeWriteLimits {
  /** Largest gRPC request. A shim sends up to 2 MiB of other packets with the largest one. */
  readonly requestBytesMax: number;
  /** Maximum bytes that one WriteZnodes request may append. An operation beyond that fails with QuotaExceeded. */
  readonly changeBytesMax: number;
  /** Largest batch of the metadata log. */
  readonly batchBytesMax: number;
}

/** Derives the limits from the configuration. They grow beyond their defaults only as far as a batch fits into a segment. */
export function znodeWriteLimits(server: ServerConfig): ZnodeWriteLimits {
  const packetBytesMax = server.number('zookeeper.jute.maxbuffer');
  const segmentBytes = server.number('metadata.log.segment.bytes');
  const changeBytesMax = Math.max(
    DEFAULT_CHANGE_BYTES_MAX,
    Math.min(EXPANSION_MAX * packetBytesMax, CHANGE_BYTES_CEILING, segmentBytes - 2 * MIB),
  );
  return {
    requestBytesMax: Math.max(4 * MIB, packetBytesMax + 3 * MIB),
    changeBytesMax,
    batchBytesMax: changeBytesMax + MIB,
  };
}
