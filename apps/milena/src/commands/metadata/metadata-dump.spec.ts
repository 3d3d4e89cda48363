import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeMetadataRecord } from '@milena/metadata';
import { offset, timestampMs } from '@milena/model';
import { encodeBatch, encodeControlBatch } from '@milena/record-batch';
import { metadataHistory } from '@milena/metadata-history';
import { storagePlatform } from '../storage/storage-platform';

describe('metadata dump', () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'milena-dump-'));
    mkdirSync(join(dir, '__cluster_metadata-0'));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  const batch = { partitionLeaderEpoch: 2, timestamp: timestampMs(1_700_000_000_000) };

  function write(...batches: readonly Buffer[]): void {
    writeFileSync(join(dir, '__cluster_metadata-0', `${'0'.repeat(20)}.log`), Buffer.concat(batches));
  }

  const leaderChange = encodeControlBatch({
    ...batch,
    baseOffset: offset(0),
    records: [{ type: 'kraft-version', kraftVersion: 1 }],
  });
  const topic = encodeBatch({
    ...batch,
    baseOffset: offset(1),
    records: [
      {
        value: encodeMetadataRecord({ type: 'TopicRecord', name: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' }),
        headers: [{ key: 'traceparent', value: Buffer.from('00-a-b-01') }],
      },
    ],
  });

  const dump = (from = 0) => [...metadataHistory(storagePlatform().disk, dir, from)];

  it('prints control records and metadata records with their position and trace context', () => {
    write(leaderChange, topic);
    expect(dump()).toMatchObject([
      { offset: 0, epoch: 2, type: 'kraft-version', fields: { kraftVersion: 1 } },
      { offset: 1, epoch: 2, type: 'TopicRecord', fields: { name: 'orders' }, traceparent: '00-a-b-01' },
    ]);
    expect(dump(1)).toHaveLength(1);
  });

  it('stops before a partially written batch', () => {
    write(leaderChange, topic.subarray(0, topic.length - 1));
    expect(dump()).toHaveLength(1);
  });

  it('reports the offset of a corrupt batch', () => {
    const corrupt = Buffer.from(topic);
    corrupt.writeUInt8(corrupt.readUInt8(corrupt.length - 1) ^ 1, corrupt.length - 1);
    write(leaderChange, corrupt);
    expect(() => dump()).toThrow('the batch at offset 1 fails its CRC');
  });

  it('reports the path of a missing log', () => {
    expect(() => [...metadataHistory(storagePlatform().disk, '/nowhere')]).toThrow('/nowhere/__cluster_metadata-0');
  });
});
