import { createSeededRandom } from '@milena/platform/testing';
import { jsonSchemaIncompatibilities } from '@milena/schemas';
import Ajv from 'ajv';
import Ajv2020 from 'ajv/dist/2020';
import { jsonSchemaFormat } from '../src/json/json-schema-format';
import { JsonSchemaGenerator } from './json-schema-generator';

declare const FUZZ_RUNS: number;

const PAIRS = Math.max(60, Math.ceil(FUZZ_RUNS / 30));
const VALUES_PER_PAIR = 150;
const OPTIONS = { framing: 'confluent', messageName: undefined } as const;

/** Parses a schema, and has ajv validate the values. Returns undefined if ajv fails. */
function load(document: object, draft: 7 | 2020, values: readonly unknown[]) {
  const text = JSON.stringify(document);
  const parsed = jsonSchemaFormat.parse({ type: 'JSON', text, imports: [] });
  if (!parsed.ok) throw new Error(`${parsed.error.message} ${text}`);
  // Without `allErrors`, ajv skips `contains` for an array that is shorter than its tuple.
  const options = { allErrors: true, strict: false, meta: false, validateSchema: false, code: { optimize: false } };
  const ajv = draft === 7 ? new Ajv(options) : new Ajv2020(options);
  const validate = ajv.compile(JSON.parse(text) as object);
  try {
    const valid = new Set(values.filter((value) => validate(value)));
    return { text, parsed: parsed.value, isValid: (value: unknown) => valid.has(value) };
  } catch {
    // For about one schema in a thousand, ajv generates faulty code to track the evaluated properties.
    return undefined;
  }
}

it.each([7, 2020] as const)(
  'draft %d: a compatible reader accepts all that ajv finds valid for the writer',
  (draft) => {
    const seen = { compatible: 0, refuted: 0, unrefuted: 0, valid: 0 };
    const faults: string[] = [];
    for (let seed = 0; seed < PAIRS; seed += 1) {
      const generator = new JsonSchemaGenerator(createSeededRandom(seed), draft);
      const document = generator.document();
      const values = Array.from({ length: VALUES_PER_PAIR }, () => generator.value());
      const before = load(document, draft, values);
      const after = load(generator.changed(document), draft, values);
      if (!before || !after) continue;
      for (const [reader, writer] of [
        [before, after],
        [after, before],
      ] as const) {
        const isCompatible =
          jsonSchemaIncompatibilities({ reader: reader.parsed.schema, writer: writer.parsed.schema }).length === 0;
        const written = values.filter((value) => writer.isValid(value));
        const lost = written.findIndex((value) => !reader.isValid(value));
        if (isCompatible && lost !== -1)
          faults.push(`reader ${reader.text} rejects ${JSON.stringify(written[lost])} of writer ${writer.text}`);
        if (isCompatible) seen.valid += written.length;
        seen[isCompatible ? 'compatible' : lost === -1 ? 'unrefuted' : 'refuted'] += 1;
      }
      // ajv counts some members as evaluated that the specification does not, such as all items next to `contains`.
      if (after.text.includes('unevaluated')) continue;
      const disputed = values.findIndex(
        (value) => jsonSchemaFormat.encode(after.parsed, JSON.stringify(value), OPTIONS).ok !== after.isValid(value),
      );
      if (disputed !== -1)
        faults.push(`encode and ajv disagree on ${JSON.stringify(values[disputed])} for ${after.text}`);
    }
    expect(faults.slice(0, 3)).toEqual([]);
    // Of the 2 * PAIRS verdicts, many are of each kind, and the compatible ones were tried with data.
    expect(seen.compatible).toBeGreaterThan(0.8 * PAIRS);
    expect(seen.refuted).toBeGreaterThan(0.5 * PAIRS);
    expect(seen.valid).toBeGreaterThan(15 * seen.compatible);
  },
);
