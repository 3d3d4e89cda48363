import { create } from '@bufbuild/protobuf';
import { createClient, createRouterTransport } from '@connectrpc/connect';
import { MetadataLogRecordSchema, MetadataService } from '@milena/proto/admin/metadata';
import { listPage, prependRecords, type PageRecords } from './log-page';

const selection = { types: ['fence', 'isr'], pinnedTypes: ['fence'], resource: '', pageSize: 3, before: '' };
/** Two fencings, each followed by more ISR changes than a page holds. Newest first. */
const log = Array.from({ length: 20 }, (_, offset) =>
  create(MetadataLogRecordSchema, { offset: BigInt(offset), type: offset % 10 === 0 ? 'fence' : 'isr' }),
).reverse();
const offsets = ({ records, pinned }: PageRecords) =>
  [records, pinned].map((list) => list.map(({ offset }) => offset).join());

it('lists the pinned records that other records have pushed off the page', async () => {
  const transport = createRouterTransport(({ service }) =>
    service(MetadataService, {
      listMetadataRecords: ({ types, end, pageSize }) => ({
        records: log
          .filter(({ type, offset }) => types.includes(type) && (end.case !== 'endOffset' || offset! < end.value))
          .slice(0, pageSize),
      }),
    }),
  );
  const page = await listPage(createClient(MetadataService, transport), selection, new AbortController().signal);
  expect(offsets(page)).toEqual(['19,18,17', '10,0']);
});

it('retains the pinned records that streamed records push off the page', () => {
  const first = prependRecords({ records: [], pinned: [] }, log.slice(8), selection);
  expect(offsets(first)).toEqual(['11,10,9', '0']);
  expect(offsets(prependRecords(first, log.slice(0, 8), selection))).toEqual(['19,18,17', '10,0']);
});
