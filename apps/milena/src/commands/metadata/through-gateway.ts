import { timestampDate, timestampFromMs } from '@bufbuild/protobuf/wkt';
import { dataText, printable, type GatewayOptions, type OutputFormat } from '@milena/cli-runtime';
import { allPages, messageJson, withGateway } from '@milena/cli-runtime/gateway';
import { shellWord } from '@milena/model';
import { MetadataLogRecordSchema, MetadataService, type MetadataLogRecord } from '@milena/proto/admin/metadata';
import { parsePoint } from './metadata-at';
import type { TailOptions } from './metadata-tail';
import { explanationText } from './explanation-text';
import { subjectOfArgument } from './why';

const PAGE_SIZE = 1_000;
/** Deadline of a call that replays the log. */
const REPLAY = { timeoutMs: 120_000 };

/** The options `--type` and `--about`. */
export interface RecordFilter {
  readonly type?: readonly string[];
  readonly about?: string;
}

/** `milena metadata dump` without a log. */
export async function printRecords(options: GatewayOptions & RecordFilter & { readonly from?: number }): Promise<void> {
  const { from, output } = options;
  const start = from === undefined ? {} : { start: { case: 'startOffset', value: BigInt(from) } as const };
  const request = { ...selection(options), ...start, pageSize: PAGE_SIZE };
  await withGateway(options, async (gateway) => {
    let pageToken = '';
    do {
      const page = await gateway.client(MetadataService).listMetadataRecords({ ...request, pageToken });
      await printLines(page.records, output);
      pageToken = page.nextPageToken;
    } while (pageToken !== '');
  });
}

/** `milena metadata tail` without a log. */
export async function printLastRecords(options: GatewayOptions & RecordFilter & TailOptions): Promise<void> {
  const { lines, follow, output } = options;
  const selected = selection(options);
  await withGateway(options, async (gateway) => {
    const client = gateway.client(MetadataService);
    const request = { ...selected, newestFirst: true, pageSize: Math.min(Math.max(lines, 1), PAGE_SIZE) };
    const { records, highWatermark = 0n, nextPageToken } = await client.listMetadataRecords(request);
    for (let pageToken = nextPageToken; records.length < lines && pageToken !== '';) {
      const page = await client.listMetadataRecords({ ...request, pageToken });
      records.push(...page.records);
      pageToken = page.nextPageToken;
    }
    await printLines(records.slice(0, lines).reverse(), output);
    if (follow !== true) return;
    const start = { case: 'startOffset', value: highWatermark } as const;
    for await (const next of client.watchMetadataRecords({ ...selected, start }))
      await printLines(next.records, output);
  });
}

/** `milena metadata at` without a log. */
export async function printState(text: string, options: GatewayOptions): Promise<void> {
  const at = parsePoint(text);
  const point =
    'offset' in at
      ? ({ case: 'offset', value: BigInt(at.offset) } as const)
      : ({ case: 'time', value: timestampFromMs(at.timestamp) } as const);
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(MetadataService).listMetadataState({ ...page, point }, REPLAY)),
  );
  const records = pages.flatMap((page) => page.records);
  if (options.output !== 'table') return void process.stdout.write(await dataText(options.output, records.map(json)));
  const { offset = -1n, epoch = -1, time } = pages[0] ?? {};
  const when = time === undefined ? 'before the first record' : timestampDate(time).toISOString();
  process.stdout.write(`as of offset ${offset}, epoch ${epoch}, ${when}\n`);
  for (const { type, fields = {} } of records) process.stdout.write(`${type} ${JSON.stringify(fields)}\n`);
}

/** `milena why` without a log. */
export async function printExplanation(subject: string, options: GatewayOptions): Promise<void> {
  const resource = resourceName(subject);
  const { steps, truncated } = await withGateway(options, (gateway) =>
    gateway.client(MetadataService).getExplanation({ resource }, REPLAY),
  );
  if (truncated)
    process.stderr.write(`milena: older records are omitted; see milena metadata dump --about ${shellWord(subject)}\n`);
  const links = steps.flatMap(({ record, ...step }) => (record === undefined ? [] : [{ ...step, record }]));
  if (options.output !== 'table') {
    const data = links.map(({ record, cause, causeUnknown }) => ({ record: json(record), cause, causeUnknown }));
    return void process.stdout.write(await dataText(options.output, data));
  }
  const lines = links.map(({ record, cause, causeUnknown }) => ({
    text: recordLine(record),
    isCause: cause,
    isCauseUnknown: causeUnknown,
    traceId: record.traceId,
  }));
  process.stdout.write(explanationText(lines));
}

function selection({ type = [], about }: RecordFilter) {
  return { types: [...type], resource: about === undefined ? '' : resourceName(about) };
}

function resourceName(text: string): string {
  const subject = subjectOfArgument(text);
  switch (subject.kind) {
    case 'topic':
      return `topics/${subject.topic}`;
    case 'partition':
      return `topics/${subject.topic}/partitions/${subject.partition}`;
    case 'broker':
      return `brokers/${subject.id}`;
    case 'znode':
      return `znodes${subject.path}`;
    case 'config': {
      const owner = subject.resource === 'TOPIC' ? `topics/${subject.name}` : `brokers/${subject.name || 'default'}`;
      return `${owner}/configs${subject.key === undefined ? '' : `/${subject.key}`}`;
    }
  }
}

/** Format `json` prints one line per record, like `ndjson`, because a log can be long. */
async function printLines(records: readonly MetadataLogRecord[], output: OutputFormat): Promise<void> {
  if (records.length === 0) return;
  const format = output === 'yaml' ? 'yaml' : 'ndjson';
  process.stdout.write(
    output === 'table' ? records.map(recordLine).join('') : await dataText(format, records.map(json)),
  );
}

function json(record: MetadataLogRecord) {
  return messageJson(MetadataLogRecordSchema, record);
}

function recordLine({ offset, epoch, time, type, summary, fromSnapshot }: MetadataLogRecord): string {
  const place = `${String(offset).padStart(8)}  ${String(epoch).padStart(4)}  ${time && timestampDate(time).toISOString()}`;
  return `${place}  ${type}  ${printable(summary)}${fromSnapshot ? '  (snapshot)' : ''}\n`;
}
