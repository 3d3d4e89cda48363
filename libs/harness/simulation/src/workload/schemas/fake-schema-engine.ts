import { failure, success, verbatimForms, type ResolvedSchema } from '@milena/model';
import { sleep, type Platform, type SchemaEngine } from '@milena/platform';

/** The longest call. Other instances write meanwhile, so that a decision is often out of date. */
const WORK_MS_MAX = 30;

/** The text of a schema that can read only data of the generation before its own. `name` makes it unique. */
export function fakeSchema(name: string, generation: number): string {
  return JSON.stringify({ name, generation });
}

/** The generation of a text of `fakeSchema`. */
export function generationOf(text: string): number {
  return (JSON.parse(text) as { generation: number }).generation;
}

/** A `SchemaEngine` for the texts of `fakeSchema`. The real one runs in a worker thread, outside virtual time. */
export function createFakeSchemaEngine({ timers, random }: Platform): SchemaEngine {
  const work = () => sleep(timers, random.below(WORK_MS_MAX));
  const unsupported = () => Promise.resolve(failure('INVALID_REQUEST', 'the simulation has no payloads'));
  return {
    async parse({ text }: ResolvedSchema) {
      await work();
      return success(verbatimForms(text));
    },
    async compare({ reader, writer }) {
      await work();
      const follows = generationOf(reader.text) === generationOf(writer.text) + 1;
      return success(
        follows ? [] : [{ kind: 'GENERATION', path: '/', description: 'The reader does not follow the writer.' }],
      );
    },
    serialize: ({ text }) => Promise.resolve(success(text)),
    decode: unsupported,
    encode: unsupported,
  };
}
