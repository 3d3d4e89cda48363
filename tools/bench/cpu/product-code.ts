// The working tree's codecs, with which the benchmark's client talks to every broker under measurement.
import { loadSource } from '../../generate/load-source.ts';
import type * as Protocol from '@milena/kafka-protocol';
import type * as Model from '@milena/model';
import type * as RecordBatch from '@milena/record-batch';
import type * as NativeCodecs from '../../../libs/adapter/platform-node/src/compression/native-codecs.ts';
import type * as NodeCompressor from '../../../libs/adapter/platform-node/src/compression/node-compressor.ts';
import type * as BatchCrc from '../../../libs/format/record-batch/src/batch-crc.ts';
import type * as BatchHeader from '../../../libs/format/record-batch/src/batch-header.ts';

const load = <Module>(path: string): Promise<Module> => loadSource(`libs/${path}.ts`);

export const [
  model,
  protocol,
  recordBatch,
  { BATCH_FIELD },
  { computeBatchCrc },
  { createNodeCompressor },
  { NATIVE_CODECS },
] = await Promise.all([
  load<typeof Model>('foundation/model/src/index'),
  load<typeof Protocol>('format/kafka-protocol/src/index'),
  load<typeof RecordBatch>('format/record-batch/src/index'),
  load<typeof BatchHeader>('format/record-batch/src/batch-header'),
  load<typeof BatchCrc>('format/record-batch/src/batch-crc'),
  load<typeof NodeCompressor>('adapter/platform-node/src/compression/node-compressor'),
  load<typeof NativeCodecs>('adapter/platform-node/src/compression/native-codecs'),
]);
