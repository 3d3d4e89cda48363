// The working tree's codecs, with which the benchmark's client talks to every broker under measurement.
import { loadSource } from '../../generate/load-source.ts';

const load = (path: string) => loadSource(`libs/${path}.ts`);

export const [
  protocol,
  recordBatch,
  { BATCH_FIELD },
  { computeBatchCrc },
  { createNodeCompressor },
  { NATIVE_CODECS },
] = await Promise.all([
  load('format/kafka-protocol/src/index'),
  load('format/record-batch/src/index'),
  load('format/record-batch/src/batch-header'),
  load('format/record-batch/src/batch-crc'),
  load('adapter/platform-node/src/compression/node-compressor'),
  load('adapter/platform-node/src/compression/native-codecs'),
]);
