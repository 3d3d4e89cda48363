import type { SchemaEngine, SchemaSource } from '@milena/platform';
import { nodeClock } from '@milena/platform-node/portable';
import { CachedSchemas, RecordDecoder, type DecodedData } from '@milena/record-serde';
import type { Message } from '../api/kafka';

/** The JSON text of a message's key and value where a schema decoded them, and the first error. */
export interface Decoding {
  readonly key: string | undefined;
  readonly value: string | undefined;
  readonly error: string | undefined;
}

const jsonOf = (data: DecodedData | undefined): string | undefined => (data?.error ? undefined : data?.json);

/** A part without a schema id is plain text, and not an error. */
function errorOf(part: string, data: DecodedData | undefined): string | undefined {
  return data?.error && (data.schemaId ?? data.schemaGuid) ? `cannot decode the ${part}: ${data.error}` : undefined;
}

/** Decodes messages by their schema ids, and returns a result for each. */
export async function decodeMessages(
  registry: { readonly engine: SchemaEngine; readonly source: SchemaSource },
  topic: string,
  messages: readonly Message<Buffer>[],
): Promise<Decoding[]> {
  // A decoder caches failed lookups, so a shared one would miss a schema that a test has registered since.
  const decoder = new RecordDecoder({
    ...registry,
    cache: new CachedSchemas(),
    clock: nodeClock,
    key: 'registry',
    value: 'registry',
  });
  const records = messages.map(({ key, value, headers }) => {
    const list = Object.entries(headers).map(([name, bytes]) => ({ key: name, value: bytes }));
    return { key, value, headerCount: list.length, headers: () => list };
  });
  const decodings: Decoding[] = [];
  while (decodings.length < records.length) {
    for (const { key, value } of await decoder.decode(topic, records.slice(decodings.length)))
      decodings.push({ key: jsonOf(key), value: jsonOf(value), error: errorOf('value', value) ?? errorOf('key', key) });
  }
  return decodings;
}
