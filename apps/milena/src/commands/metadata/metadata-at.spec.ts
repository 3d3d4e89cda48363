import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OutputFormat } from '@milena/cli-runtime';
import { encodeMetadataRecord } from '@milena/metadata';
import { metadataAt } from '@milena/metadata-history';
import { offset, timestampMs } from '@milena/model';
import { encodeBatch, encodeControlBatch } from '@milena/record-batch';
import { commandOutcome } from '../../../test/command-outcome';
import { batch, TemporaryMetadataLog, snapshot, topic } from '../../../test/metadata-log';
import { metadataAtCommand } from './metadata-at';
import { storagePlatform } from '../storage/storage-platform';

const WRITTEN = timestampMs(1_700_000_000_000);

function topics(baseOffset: number, ...names: readonly string[]): Buffer {
  const records = names.map((name, index) => {
    const topicId = `${'A'.repeat(20)}${(baseOffset + index).toString().padStart(2, 'A')}`;
    return { value: encodeMetadataRecord({ type: 'TopicRecord', name, topicId }) };
  });
  return encodeBatch({ baseOffset: offset(baseOffset), partitionLeaderEpoch: 2, timestamp: WRITTEN, records });
}

function control(baseOffset: number, record: Parameters<typeof encodeControlBatch>[0]['records'][number]): Buffer {
  const place = { baseOffset: offset(baseOffset), partitionLeaderEpoch: 2, timestamp: WRITTEN };
  return encodeControlBatch({ ...place, records: [record] });
}

describe('metadata at, on a log that was trimmed up to a snapshot', () => {
  let dir: string;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'milena-at-'));
    const log = join(dir, '__cluster_metadata-0');
    mkdirSync(log);
    const header = control(0, { type: 'snapshot-header', lastContainedLogTimestamp: WRITTEN });
    const snapshot = [header, topics(1, 'old', 'older'), control(3, { type: 'snapshot-footer' })];
    writeFileSync(join(log, '00000000000000000100-0000000002.checkpoint'), Buffer.concat(snapshot));
    writeFileSync(join(log, '00000000000000000100.log'), Buffer.concat([topics(100, 'new'), topics(101, 'newest')]));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  const names = (at: number): readonly string[] =>
    [...metadataAt(storagePlatform().disk, dir, { offset: at }).image.topics()].map(({ name }) => name).sort();

  it('combines the snapshot with the log records up to the given offset', () => {
    expect(names(99)).toEqual(['old', 'older']);
    expect(names(100)).toEqual(['new', 'old', 'older']);
    expect(names(101)).toEqual(['new', 'newest', 'old', 'older']);
  });

  it('reports the position of the snapshot, or of the last record after it', () => {
    const { image } = metadataAt(storagePlatform().disk, dir, { offset: 99 });
    expect(image.provenance).toEqual({ offset: 99, epoch: 2 });
  });

  it('rejects an offset before the snapshot', () => {
    expect(() => names(50)).toThrow('no longer reaches back');
  });
});

describe('the metadata at command', () => {
  const FIRST = Date.parse('2026-11-22T07:00:00Z');
  const SECOND = Date.parse('2026-11-22T07:00:10Z');

  let log: TemporaryMetadataLog;
  beforeEach(() => (log = new TemporaryMetadataLog()));
  afterEach(() => log.remove());

  const at = (point: string, output: OutputFormat = 'table', path = log.path) =>
    commandOutcome(() => metadataAtCommand(point, path, { output }));
  const reported = (place: string, ...names: readonly string[]) => ({
    code: 0,
    message: '',
    stdout: [
      `as of ${place}\n`,
      ...names.map((name) => `TopicRecord {"name":"${name}","topicId":"${name.padEnd(21, '0')}A"}\n`),
    ].join(''),
  });

  describe('on a complete log', () => {
    beforeEach(() =>
      log.append(0, batch({ at: 0, time: FIRST }, topic('a'), topic('b')), batch({ at: 2, time: SECOND }, topic('c'))),
    );
    const atFirst = reported('offset 1, epoch 2, 2026-11-22T07:00:00.000Z', 'a', 'b');
    const atSecond = reported('offset 2, epoch 2, 2026-11-22T07:00:10.000Z', 'a', 'b', 'c');

    it('accepts an ISO 8601 time in any zone, epoch milliseconds, or an offset, which includes its entire batch', async () => {
      for (const point of ['2026-11-22T07:00:00Z', '2026-11-22T09:00:09.999+02:00', `${SECOND - 1}`, '0', '1']) {
        expect([point, await at(point)]).toEqual([point, atFirst]);
      }
    });

    it('includes records written at exactly that time, and all records for a point after the last one', async () => {
      for (const point of ['2026-11-22T07:00:10Z', `${SECOND}`, '2', '99999999999', '2026-11-23', '999999999999999']) {
        expect([point, await at(point)]).toEqual([point, atSecond]);
      }
    });

    it('prints no records for a time before the first record', async () => {
      const none = reported('offset -1, epoch -1, before the first record');
      expect(await at('2026-11-22T06:59:59.999Z')).toEqual(none);
      expect(JSON.parse((await at(`${FIRST - 1}`, 'json')).stdout)).toEqual({ offset: -1, epoch: -1, records: [] });
      expect((await at(`${FIRST - 1}`, 'ndjson')).stdout).toBe('');
    });

    it('includes the position in JSON output, and only the records in NDJSON output', async () => {
      expect(JSON.parse((await at(`${FIRST}`, 'json')).stdout)).toEqual({
        offset: 1,
        epoch: 2,
        timestamp: FIRST,
        records: [topic('a'), topic('b')],
      });
      const { stdout } = await at(`${FIRST}`, 'ndjson');
      expect(stdout).toBe([topic('a'), topic('b')].map((record) => `${JSON.stringify(record)}\n`).join(''));
    });

    it.each(['yesterday', 'orders-1', '-1', '2026-1-1', '2026-13-01', '1234567890123456', ''])(
      'rejects %p with exit code 2',
      async (point) => {
        expect(await at(point)).toEqual({
          code: 2,
          stdout: '',
          message: `${point}: must be an offset or a time, such as 2026-11-22T07:00:00Z`,
        });
      },
    );
  });

  it('exits with 3 for a time that was trimmed, and uses the snapshot from the time of its last record', async () => {
    log.addSnapshot(100, snapshot(FIRST, topic('old')));
    log.append(100, batch({ at: 100, time: SECOND }, topic('new')));
    expect(await at(`${FIRST - 1}`)).toEqual({
      code: 3,
      stdout: '',
      message: 'the metadata log no longer reaches back to that point: its first retained offset is 100',
    });
    expect(await at(`${FIRST}`)).toEqual(reported('offset 99, epoch 2, 2026-11-22T07:00:00.000Z', 'old'));
    expect(await at(`${SECOND}`)).toEqual(reported('offset 100, epoch 2, 2026-11-22T07:00:10.000Z', 'new', 'old'));
  });

  it('exits with 3 if there is no log', async () => {
    const message = '/nowhere/__cluster_metadata-0: no metadata log found';
    expect(await at('0', 'table', '/nowhere')).toEqual({ code: 3, stdout: '', message });
  });
});
