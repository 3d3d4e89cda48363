import type { Offset, Uuid } from '@milena/model';
import { BrokerDiscardCorruptRecordsRequestSchema, BrokerDiscardCorruptRecordsResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, uuidFromWire } from '../wire-values';
import { rangeFromWire, rangeToWire } from './read-checksums-rpc';

/** Request to a broker to give up the corrupt records of its replica that no other replica has. */
export interface DiscardCorruptRecordsRequest {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly validateOnly: boolean;
}

interface ReplacedRange {
  readonly from: Offset;
  readonly upTo: Offset;
  readonly bytes: number;
  readonly reason: string;
  readonly lost: readonly { readonly from: Offset; readonly upTo: Offset }[];
}

/** Replaces the known corrupt ranges of a replica, and returns each with the offsets that no replica had. */
export const discardCorruptRecordsRpc = defineRpc(
  'broker.v1.BrokerAdminService/DiscardCorruptRecords',
  {
    schema: BrokerDiscardCorruptRecordsRequestSchema,
    toWire: (request: DiscardCorruptRecordsRequest) => request,
    fromWire: (message): DiscardCorruptRecordsRequest => ({
      topicId: uuidFromWire(message.topicId),
      partition: naturalFromWire(message.partition, 'partition'),
      validateOnly: message.validateOnly,
    }),
  },
  {
    schema: BrokerDiscardCorruptRecordsResponseSchema,
    toWire: (ranges: readonly ReplacedRange[]) => ({
      ranges: ranges.map((range) => ({
        ...rangeToWire(range),
        corruptBytes: BigInt(range.bytes),
        reason: range.reason,
        lost: range.lost.map(rangeToWire),
      })),
    }),
    fromWire: ({ ranges }): readonly ReplacedRange[] =>
      ranges.map((range) => ({
        ...rangeFromWire(range),
        bytes: naturalFromWire(Number(range.corruptBytes), 'size'),
        reason: range.reason,
        lost: range.lost.map(rangeFromWire),
      })),
  },
);
