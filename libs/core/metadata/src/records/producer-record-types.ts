import { offset, producerId, type Offset, type ProducerId } from '@milena/model';
import { ProducerIdsRecordSchema } from '@milena/proto/metadata/records';
import { recordMessage } from '../codec/record-message';
import { offsetFromWire } from '../codec/wire-values';
import { DeletedTopics, noDeletedTopics, type DeletedTopicsFields } from '../deleted-topics';
import type { PartTable, RecordTypes } from './record-type';

/** Allocates a block of producer ids to a broker. The next block begins at `nextProducerId`. */
export interface ProducerIdsRecord {
  readonly type: 'ProducerIdsRecord';
  readonly brokerId: number;
  readonly brokerEpoch: Offset;
  readonly nextProducerId: ProducerId;
  /** In snapshots, and at the start of a restore. A snapshot without it is from a cluster that did not record them. */
  readonly deletedTopics?: DeletedTopicsFields;
}

export interface ProducerParts {
  producers: { readonly nextProducerId: ProducerId; readonly deletedTopics: DeletedTopics };
}

export const PRODUCER_RECORD_TYPES: RecordTypes<ProducerIdsRecord, ProducerParts> = {
  ProducerIdsRecord: {
    id: 15,
    message: recordMessage(
      ProducerIdsRecordSchema,
      ({ brokerId, brokerEpoch, nextProducerId, deletedTopics }: ProducerIdsRecord) => ({
        brokerId,
        brokerEpoch: BigInt(brokerEpoch),
        nextProducerId: BigInt(nextProducerId),
        ...(deletedTopics && {
          deletedTopics: {
            firstProducerId: BigInt(deletedTopics.firstProducerId),
            nameHashes: [...deletedTopics.nameHashes],
          },
        }),
      }),
      ({ brokerId, brokerEpoch, nextProducerId, deletedTopics }) => ({
        type: 'ProducerIdsRecord',
        brokerId,
        brokerEpoch: offsetFromWire(brokerEpoch),
        nextProducerId: producerId(offsetFromWire(nextProducerId)),
        ...(deletedTopics && {
          deletedTopics: {
            firstProducerId: producerId(offsetFromWire(deletedTopics.firstProducerId)),
            nameHashes: deletedTopics.nameHashes,
          },
        }),
      }),
    ),
    replay: (draft, { nextProducerId, deletedTopics: fields }) => {
      const deletedTopics = fields === undefined ? draft.producers.deletedTopics : DeletedTopics.fromFields(fields);
      draft.producers = { nextProducerId, deletedTopics };
    },
  },
};

export const PRODUCER_PARTS: PartTable<ProducerParts, ProducerIdsRecord> = {
  producers: {
    empty: { nextProducerId: producerId(0), deletedTopics: noDeletedTopics },
    *snapshot({ nextProducerId, deletedTopics: filter }) {
      if (nextProducerId === 0 && filter.isEmpty) return;
      const deletedTopics = filter.toFields();
      yield { type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: offset(0), nextProducerId, deletedTopics };
    },
  },
};

/** Records that the producers with the ids allocated so far may have written to deleted topics of any name. */
export function forgetDeletedTopics(draft: ProducerParts): void {
  const { nextProducerId } = draft.producers;
  draft.producers = { nextProducerId, deletedTopics: DeletedTopics.unknownBefore(nextProducerId) };
}
