import { CommandFailure } from '@milena/cli-runtime';
import type { RegistryFlags } from '@milena/cli-runtime/kafka';
import { success, type Result } from '@milena/model';
import { decodeText, InvalidText } from '@milena/model/text';
import type { SchemaEngine } from '@milena/platform';
import { encodeData, type DataEncoding, type RecordPart } from '@milena/record-serde';
import { createSchemaEngine } from '@milena/schema-formats';
import { readSchemaFile } from './read-schema-file';
import { schemaSourceOf } from './schema-source';

const SPACE = 0x20;
const TAB = 0x09;

/** The options of `produce` that turn a line into a key and a value. */
export type EncoderOptions = RegistryFlags & {
  /** Separator between the key and the value in each line. */
  readonly keySeparator?: string;
} & { readonly [Part in RecordPart as `${Part}Format`]?: 'registry' | 'int32' | 'int64' } & {
  readonly [Part in RecordPart as `${Part}${'Subject' | 'Schema' | 'Message'}`]?: string;
} & { readonly [Part in RecordPart as `${Part}Version`]?: number };

interface KeyAndValue {
  readonly key?: Buffer;
  readonly value: Buffer;
}

/** Converts the next lines of the input. It stops at the first line that does not fit, for which it has a `failure`. */
type LineEncoder = (lines: readonly Buffer[]) => Promise<{ records: KeyAndValue[]; failure?: CommandFailure }>;

/** Creates the encoder of `produce`. Throws a CommandFailure if the options are invalid or a schema is not available. */
export async function createLineEncoder(topic: string, options: EncoderOptions): Promise<LineEncoder> {
  const engine = createSchemaEngine();
  const keyEncoding = await encodingOf(engine, topic, options, 'key');
  if (keyEncoding !== undefined && options.keySeparator === undefined)
    throw new CommandFailure(2, 'to encode keys, pass --key-separator too');
  const valueEncoding = await encodingOf(engine, topic, options, 'value');
  // A blank line has no key, and is no JSON value or integer, so skipping it loses nothing.
  const skipsBlank = options.keySeparator !== undefined || valueEncoding !== undefined;
  let lineCount = 0;
  return async (lines) => {
    const parts = lines
      .map((line) => ({ line, lineNumber: (lineCount += 1) }))
      .map(({ line, lineNumber }) => ({ lineNumber, line, ...keyAndValue(line, options.keySeparator) }))
      .filter(
        ({ key, line }) => !skipsBlank || key !== undefined || line.some((byte) => byte !== SPACE && byte !== TAB),
      );
    const keys = await encodeAll(
      engine,
      keyEncoding,
      parts.flatMap(({ key }) => key ?? []),
    );
    const values = await encodeAll(
      engine,
      valueEncoding,
      parts.map(({ value }) => value),
    );
    const records: KeyAndValue[] = [];
    for (const [index, { lineNumber, line, ...part }] of parts.entries()) {
      const failed = (reason: string) => ({ records, failure: lineFailure(lineNumber, reason) });
      const problem = textProblem(line);
      if (problem !== undefined) return failed(problem);
      if (options.keySeparator !== undefined && part.key === undefined)
        return failed(`no key separator ${JSON.stringify(options.keySeparator)} found`);
      const key = keys[index];
      const value = values[index] ?? success(part.value);
      if (key?.ok === false) return failed(`key: ${key.error.message}`);
      if (!value.ok) return failed(`value: ${value.error.message}`);
      records.push({ ...(key && { key: key.value }), value: value.value });
    }
    return { records };
  };
}

async function encodingOf(
  engine: SchemaEngine,
  topic: string,
  options: EncoderOptions,
  part: RecordPart,
): Promise<DataEncoding | undefined> {
  const format = options[`${part}Format`];
  const file = options[`${part}Schema`];
  const messageName = options[`${part}Message`];
  const subject = format === 'registry' ? `${topic}-${part}` : options[`${part}Subject`];
  const version = options[`${part}Version`];
  if (subject !== undefined) {
    const found = await (await schemaSourceOf(options))({ subject, version: version ?? 'latest' });
    if (found.ok) return { schema: found.value, messageName };
    const { code, message } = found.error;
    throw new CommandFailure(code === 'RESOURCE_NOT_FOUND' ? 3 : 1, `failed to get the ${part}'s schema: ${message}`);
  }
  if (version !== undefined) throw new CommandFailure(2, `--${part}-version needs --${part}-subject`);
  if (file !== undefined) return { schema: await readSchemaFile(engine, file), messageName };
  if (messageName !== undefined)
    throw new CommandFailure(2, `--${part}-message needs --${part}-subject or --${part}-schema`);
  return format === 'registry' ? undefined : format;
}

async function encodeAll(
  engine: SchemaEngine,
  encoding: DataEncoding | undefined,
  parts: readonly Buffer[],
): Promise<Result<Buffer>[]> {
  if (encoding === undefined || parts.length === 0) return parts.map(success);
  const encoded = await encodeData(engine, encoding, parts.map(String));
  return encoded.ok ? [...encoded.value] : parts.map(() => encoded);
}

/** Lines are text. In any other bytes, such as UTF-16, a line break may be part of a record. */
function textProblem(line: Buffer): string | undefined {
  try {
    decodeText(line, 'standard input');
    return undefined;
  } catch (error) {
    if (!(error instanceof InvalidText)) throw error;
    return error.problem;
  }
}

function lineFailure(lineNumber: number, problem: string): CommandFailure {
  return new CommandFailure(
    1,
    `line ${lineNumber}: ${problem.replace(/\.$/, '')}; this and later lines are not produced`,
  );
}

function keyAndValue(line: Buffer, separator: string | undefined): KeyAndValue {
  const split = separator === undefined ? -1 : line.indexOf(separator);
  if (separator === undefined || split < 0) return { value: line };
  return { key: line.subarray(0, split), value: line.subarray(split + Buffer.byteLength(separator)) };
}
