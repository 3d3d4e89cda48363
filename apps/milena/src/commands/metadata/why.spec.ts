import type { OutputFormat } from '@milena/cli-runtime';
import type { MetadataRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import { commandOutcome } from '../../../test/command-outcome';
import { batch, TemporaryMetadataLog, topic, topicId } from '../../../test/metadata-log';
import { whyCommand } from './why';

const TRACE = '0af7651916cd43dd8448eb211c80319c';

const change = (name: string, partitionId: number, leader = 1): MetadataRecord => ({
  type: 'PartitionChangeRecord',
  topicId: topicId(name),
  partitionId,
  leader,
});
const config = (resourceType: 'TOPIC' | 'BROKER', resourceName: string, name: string): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType,
  resourceName,
  name,
  value: '1',
});
const fence: MetadataRecord = { type: 'FenceBrokerRecord', brokerId: 1, brokerEpoch: offset(1) };

describe('why', () => {
  let log: TemporaryMetadataLog;
  beforeAll(() => {
    log = new TemporaryMetadataLog();
    log.append(
      0,
      batch({ at: 0 }, topic('orders'), change('orders', 3)),
      batch({ at: 2, traceparent: `00-${TRACE}-b7ad6b7169203331-01` }, fence, change('orders', 3, 2)),
      batch({ at: 4 }, config('TOPIC', 'orders', 'retention.ms')),
      batch({ at: 5 }, config('TOPIC', 'orders', 'cleanup.policy')),
      batch({ at: 6 }, config('BROKER', '1', 'log.retention.ms')),
      batch({ at: 7 }, config('BROKER', '', 'log.retention.ms')),
      batch({ at: 8 }, topic('a-b-1'), change('a-b-1', 20)),
    );
  });
  afterAll(() => log.remove());

  const why = (subject: string, output: OutputFormat = 'table') =>
    commandOutcome(() => whyCommand(subject, log.path, { output }));

  it('prints the changes of a partition each followed by its cause and its trace id', async () => {
    const { code, stdout } = await why('orders-3');
    expect(code).toBe(0);
    const start = '     2  2026-11-22T07:00:00.000Z  ';
    expect(stdout.split('\n').map((line) => line.replace(/ \{.*/, ''))).toEqual([
      `                0${start}TopicRecord`,
      `                1${start}PartitionChangeRecord`,
      '                         cause unknown: the metadata log does not record it',
      `                3${start}PartitionChangeRecord`,
      `  because       2${start}FenceBrokerRecord`,
      `                         trace ${TRACE}`,
      '',
    ]);
  });

  it('includes roles and complete traceparents in JSON output', async () => {
    const { stdout } = await why('broker:1', 'json');
    const traceparent = `00-${TRACE}-b7ad6b7169203331-01`;
    expect(JSON.parse(stdout)).toMatchObject([
      { role: 'change', offset: 2, type: 'FenceBrokerRecord', brokerId: 1, traceparent },
    ]);
  });

  it.each([
    ['orders-3', [0, 1, 2, 3]],
    ['a-b-1-20', [8, 9]],
    ['broker:1', [2]],
    ['topic:orders', [4, 5]],
    ['topic:orders/retention.ms', [4]],
    ['broker:1/log.retention.ms', [6]],
    ['broker:/log.retention.ms', [7]],
  ])('parses the subject %s', async (subject, offsets) => {
    const { stdout } = await why(subject, 'ndjson');
    const lines = stdout.trim().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { offset: number }).offset)).toEqual(offsets);
  });

  it.each(['nothing-0', 'broker:9', 'topic:nothing', 'topic:orders/no.such.key', 'broker:1/no.such.key'])(
    'exits with 3 for %s, which is not in the log',
    async (subject) => {
      const message = `${subject}: not found in the metadata log`;
      expect(await why(subject)).toEqual({ code: 3, stdout: '', message });
      expect(await why(subject, 'json')).toEqual({ code: 3, stdout: '', message });
    },
  );

  it.each(['orders', 'orders-', '-3', 'orders-x', 'orders-1234567890', 'group:billing', ''])(
    'rejects %p and lists the valid forms',
    async (subject) => {
      expect(await why(subject)).toEqual({
        code: 2,
        stdout: '',
        message: `${subject}: must be a partition (orders-3), broker:ID, znode:/PATH, or configuration (topic:NAME/KEY, broker:ID/KEY)`,
      });
    },
  );

  it('exits with 3 if there is no log', async () => {
    const outcome = await commandOutcome(() => whyCommand('orders-3', '/nowhere', { output: 'table' }));
    expect(outcome).toMatchObject({ code: 3, stdout: '' });
    expect(outcome.message).toBe('/nowhere/__cluster_metadata-0: no metadata log found');
  });
});
