import { create } from '@bufbuild/protobuf';
import { ConnectError, createRouterTransport } from '@connectrpc/connect';
import { IsolationLevel, RecordSchema, RecordService } from '@milena/proto/admin/record';
import { allPages, exportFile, type ExportPage } from './export-file';
import { CSV, JSON_LINES } from './record-export';

const QUERY = { parent: 'topics/a', partitionIndexes: [], isolationLevel: IsolationLevel.READ_COMMITTED, start: {} };
const LIMITS = { bytesMax: 1_000_000, onProgress: () => undefined };

/** The pages of 2,500 records. The page at `failingAt` fails. */
function topic(failingAt = -1) {
  const transport = createRouterTransport(({ rpc }) =>
    rpc(RecordService.method.listRecords, ({ pageToken, pageSize }) => {
      const first = Number(pageToken);
      if (first === failingAt) throw new ConnectError('the broker is gone');
      const end = Math.min(first + pageSize, 2_500);
      const records = Array.from({ length: end - first }, (_, index) => ({ offset: BigInt(first + index) }));
      return { records, nextPageToken: end === 2_500 ? '' : `${end}` };
    }),
  );
  return allPages(transport, QUERY, new AbortController().signal);
}

describe('exportFile', () => {
  it('has one header, and the records of all pages', async () => {
    const { parts, gaps } = await exportFile(topic(), CSV, LIMITS);
    const offsets = (await new Blob(parts).text()).match(/(?<=^"[^"]*",")[^"]*/gm);
    expect(offsets).toEqual(['offset', ...Array.from({ length: 2_500 }, (_, offset) => `${offset}`)]);
    expect(gaps).toEqual([]);
  });

  it('returns no file if a page fails, or above its limit', async () => {
    await expect(exportFile(topic(2_000), CSV, LIMITS)).rejects.toThrow('the broker is gone');
    await expect(exportFile(topic(), CSV, { ...LIMITS, bytesMax: 65_536 })).rejects.toThrow('exceeds 64 KiB');
  });

  it.each<[Partial<ExportPage>, string]>([
    [{ unavailablePartitionIndexes: [3, 4] }, '2 partitions'],
    [{ skippedRecordCount: 3 }, '3 records that the search'],
    [{ droppedRecordCount: 4 }, '4 records that the tail'],
    [{ records: [create(RecordSchema, { contentOmitted: true })] }, 'the beginning of 1 record'],
  ])('names what an earlier page lacks (%#)', async (lacking, text) => {
    const page = { records: [], unavailablePartitionIndexes: [], skippedRecordCount: 0 };
    const { gaps } = await exportFile([{ ...page, ...lacking }, page], JSON_LINES, LIMITS);
    expect(gaps).toEqual([expect.stringContaining(text)]);
  });
});
