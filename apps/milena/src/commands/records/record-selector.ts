import { CommandFailure } from '@milena/cli-runtime';
import type { RegistryFlags } from '@milena/cli-runtime/kafka';
import { topicPartitionName } from '@milena/model';
import { SerialQueue, type SchemaEngine } from '@milena/platform';
import {
  CachedSchemas,
  RecordDecoder,
  searchedTexts,
  type DataFormat,
  type DecodedData,
  type RecordPart,
} from '@milena/record-serde';
import { createSchemaEngine } from '@milena/schema-formats';
import { printWarnings } from '../print-warnings';
import { readSchemaFile } from './read-schema-file';
import { isJsonFormat, printedOf, type ConsumedRecord } from './record-format';
import { schemaSourceOf } from './schema-source';

const WARNINGS_MAX = 10;
/** The most records that one step looks at, which bounds the work of passing a large batch in steps. */
const STEP_RECORDS_MAX = 500;
const PARTS = ['key', 'value'] as const;

/** The options of `consume` that decide what is decoded and printed. */
export type SelectorOptions = RegistryFlags & {
  readonly format: string;
  readonly search?: string;
  readonly raw?: true;
} & {
  readonly [Part in RecordPart as `${Part}Format`]?: Extract<DataFormat, string>;
} & { readonly [Part in RecordPart as `${Part}${'Schema' | 'Message'}`]?: string };

/** The records to print among the first `count` records. */
interface Selection {
  readonly selected: readonly ConsumedRecord[];
  readonly count: number;
}

/** Creates the selector of `consume`. Throws a CommandFailure if a schema file or the registry's settings are invalid. */
export async function createRecordSelector(options: SelectorOptions, isTerminal: boolean): Promise<RecordSelector> {
  const engine = createSchemaEngine();
  const key = await formatOf(engine, options, 'key');
  const value = await formatOf(engine, options, 'value');
  const source = await schemaSourceOf(options);
  const clock = { monotonicMs: () => performance.now() };
  return new RecordSelector(
    new RecordDecoder({ engine, source, cache: new CachedSchemas(), clock, key, value }),
    options,
    isTerminal,
  );
}

async function formatOf(engine: SchemaEngine, options: SelectorOptions, part: RecordPart): Promise<DataFormat> {
  const file = options[`${part}Schema`];
  const messageName = options[`${part}Message`];
  if (file !== undefined) return { schema: await readSchemaFile(engine, file), messageName };
  if (messageName !== undefined) throw new CommandFailure(2, `--${part}-message needs --${part}-schema`);
  const format = options.raw ? 'raw' : options[`${part}Format`];
  if (format !== undefined || isJsonFormat(options.format)) return format ?? 'auto';
  const { hasData, hasLength } = printedOf(options.format, part);
  // A reader that splits the output by the stored lengths needs the stored bytes.
  return (hasData ? hasLength : options.search === undefined) ? 'raw' : 'auto';
}

/** Decodes consumed records, applies `--search`, and warns of what it cannot decode. */
export class RecordSelector {
  readonly #wanted: Buffer | undefined;
  readonly #warned = new Set<string>();
  readonly #calls = new SerialQueue();

  constructor(
    private readonly decoder: RecordDecoder,
    private readonly options: SelectorOptions,
    private readonly isTerminal: boolean,
  ) {
    this.#wanted = options.search === undefined ? undefined : Buffer.from(options.search);
  }

  /** Handles the first records, at least one. One call runs at a time, however many partitions there are. */
  next(topic: string, records: readonly ConsumedRecord[], signal: AbortSignal): Promise<Selection> {
    return this.#calls.run(() => this.#next(topic, signal.aborted ? [] : records));
  }

  async #next(topic: string, records: readonly ConsumedRecord[]): Promise<Selection> {
    const raw = records
      .slice(0, STEP_RECORDS_MAX)
      .map(({ key, value, headers }) => ({ key, value, headerCount: headers.length, headers: () => headers }));
    const results = await this.decoder.decode(topic, raw);
    const selected = records.slice(0, results.length).flatMap((record, index) => {
      const decoded = results[index] ?? {};
      if (decoded.key === undefined && decoded.value === undefined) return this.#matches(record) ? record : [];
      for (const part of PARTS) this.#warn(record, part, decoded[part]);
      if (!this.#matches({ ...record, decoded })) return [];
      return {
        ...record,
        decoded: { key: this.#shown('key', decoded.key), value: this.#shown('value', decoded.value) },
      };
    });
    return { selected, count: results.length };
  }

  #matches(record: ConsumedRecord): boolean {
    const wanted = this.#wanted;
    if (wanted === undefined) return true;
    const texts = PARTS.flatMap((part) => searchedTexts(record[part], record.decoded?.[part]));
    const headers = record.headers.map(({ key, value }) => Buffer.from(`${key}=${value?.toString() ?? ''}`));
    return [...texts, ...headers].some((text) => text.includes(wanted));
  }

  /** A template prints a guess or a partial result only to a terminal. A pipe gets the bytes, which lose nothing. */
  #shown(part: RecordPart, data: DecodedData | undefined): DecodedData | undefined {
    if (data === undefined || isJsonFormat(this.options.format)) return data;
    const isGuess = (data.format === 'int32' || data.format === 'int64') && !this.options[`${part}Format`];
    if (!this.isTerminal) return isGuess || data.error !== undefined ? undefined : data;
    return data.error === undefined ? data : { ...data, json: `(${labelOf(data)}) ${data.json ?? ''}` };
  }

  #warn(record: ConsumedRecord, part: RecordPart, data: DecodedData | undefined): void {
    if (data?.error === undefined || this.#warned.size >= WARNINGS_MAX) return;
    const problem = `${record.topic} ${part} ${labelOf(data)}`;
    if (this.#warned.has(problem)) return;
    const more = this.#warned.add(problem).size < WARNINGS_MAX ? '' : '; further failures are not reported';
    const place = `the ${part} at offset ${record.offset} of ${topicPartitionName(record)}`;
    const error = data.error.replace(/\.$/, '');
    printWarnings([`failed to decode ${place}${schemaOf(data) && ` with ${schemaOf(data)}`}: ${error}${more}`]);
  }
}

function schemaOf({ schemaId, schemaGuid }: DecodedData): string {
  if (schemaId !== undefined) return `schema id ${schemaId}`;
  return schemaGuid === undefined ? '' : `schema GUID ${schemaGuid}`;
}

function labelOf(data: DecodedData): string {
  return [schemaOf(data), 'not decoded'].filter((text) => text !== '').join(', ');
}
