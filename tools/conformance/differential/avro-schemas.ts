import { join } from 'node:path';
import type * as Avro from '../../../libs/adapter/schema-formats/src/avro/avro-format.ts';
import { loadSource } from '../../generate/load-source.ts';
import { avroPair } from '../harness/avro-pairs.ts';
import type { Note } from '../harness/case-context.ts';
import { avroClassPath } from '../harness/prerequisites.ts';
import { expect, run as runProgram } from '../harness/process.ts';

type AvroFormat = typeof Avro.avroFormat;

export const title =
  'Milena and Apache Avro for Java agree on the validity, canonical text, compatibility and values of 10,000 pairs of schemas';
export const needs = ['avro'];
export const tier = 'affected';
export const timeoutMs = 180_000;

/** Enough for 10,000 pairs in which both schemas are valid. */
const PAIRS = 12_000;
const PLAIN = { framing: 'plain', messageName: undefined } as const;
const KINDS = [
  'FIXED_SIZE_MISMATCH',
  'MISSING_ENUM_SYMBOLS',
  'MISSING_UNION_BRANCH',
  'NAME_MISMATCH',
  'READER_FIELD_MISSING_DEFAULT_VALUE',
  'TYPE_MISMATCH',
];

/** The parsed schema and its canonical text, or undefined if a registry would reject it. */
function register(format: AvroFormat, text: string) {
  const parsed = format.parse({ type: 'AVRO', text, imports: [] });
  try {
    return parsed.ok ? { schema: parsed.value, canonical: format.forms(parsed.value).canonical } : undefined;
  } catch {
    return undefined;
  }
}

/** Decodes a value that Java wrote, and returns in hex what its JSON is encoded to, or else the error. */
function roundTrip(format: AvroFormat, { schema, canonical }: NonNullable<ReturnType<typeof register>>, hex: string) {
  const decoded = format.decode(schema, Buffer.from(hex, 'hex'), PLAIN);
  if (!decoded.ok) return decoded.error.message;
  const encoded = format.encode(schema, decoded.value.json, PLAIN);
  if (!encoded.ok) return encoded.error.message;
  // The random bytes of a decimal may repeat its sign, which encoding the number does not.
  const isShorter = canonical.includes('decimal') && 2 * encoded.value.length < hex.length;
  const again = isShorter ? format.decode(schema, encoded.value, PLAIN) : undefined;
  const isEqual = again?.ok === true && again.value.json === decoded.value.json;
  return isEqual ? hex : Buffer.from(encoded.value).toString('hex');
}

export async function run(note: Note) {
  const { avroFormat }: typeof Avro = await loadSource('libs/adapter/schema-formats/src/avro/avro-format.ts');
  const pairs = Array.from({ length: PAIRS }, (_, seed) => avroPair(seed));
  const oracle = join(import.meta.dirname, '..', 'harness', 'clients', 'AvroOracle.java');
  const input = pairs.map(({ reader, writer }) => `${reader}\t${writer}\n`).join('');
  const java = ['-Xmx512m', '-Xss256k', '-XX:TieredStopAtLevel=1', '-cp', avroClassPath(), oracle];
  const lines = (await runProgram('java', java, { input, timeoutMs })).stdout.split('\n');

  const counts: Record<'COMPATIBLE' | 'INCOMPATIBLE' | 'values', number> & Record<string, number> = {
    COMPATIBLE: 0,
    INCOMPATIBLE: 0,
    INVALID: 0,
    NO_VERDICT: 0,
    values: 0,
  };
  const kinds = new Map<string, number>();
  for (const [seed, pair] of pairs.entries()) {
    const [verdict, canonical, hex] = lines[seed]!.split('\t');
    const agree = (what: string, ours: string, theirs: string | undefined) =>
      expect(
        ours === theirs,
        `seed ${seed}: ${what} is\n${ours}\nbut in Java\n${theirs}\n${pair.reader}\n${pair.writer}`,
      );
    const reader = register(avroFormat, pair.reader!);
    const writer = register(avroFormat, pair.writer!);
    agree('the canonical text', reader?.canonical ?? '', canonical);
    if (reader !== undefined && hex !== '-') {
      agree('a value', roundTrip(avroFormat, reader, hex!), hex);
      counts.values += 1;
    }
    counts[verdict!]! += 1;
    // Java throws if a field and its alias both match, even in a branch of a union that it only tries.
    if (verdict === 'NO_VERDICT') continue;
    const reasons = reader && writer && avroFormat.compare({ reader: reader.schema, writer: writer.schema });
    agree(
      'the verdict',
      reasons === undefined ? 'INVALID' : reasons.length > 0 ? 'INCOMPATIBLE' : 'COMPATIBLE',
      verdict,
    );
    for (const kind of new Set(reasons?.map((each) => each.kind))) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  }
  note(`${JSON.stringify(counts)}; pairs by reason: ${JSON.stringify(Object.fromEntries(kinds))}`);
  expect(counts.COMPATIBLE + counts.INCOMPATIBLE >= 10_000, 'fewer than 10,000 pairs have a verdict');
  expect(Math.min(counts.COMPATIBLE, counts.INCOMPATIBLE, counts.values) >= 3_000, 'a verdict or a value is rare');
  for (const kind of KINDS) expect(kinds.get(kind)! >= 50, `fewer than 50 pairs have the reason ${kind}`);
}
