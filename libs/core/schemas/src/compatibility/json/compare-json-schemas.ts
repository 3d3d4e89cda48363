import type { Incompatibility } from '@milena/model';
import { combineVerdicts } from '../combine-verdicts';
import { confluentIncompatibilities } from './confluent-incompatibilities';
import { jsonSchemaIncompatibilities } from './json-schema-incompatibilities';
import type { WrittenJsonSchema } from './written-shapes';

/** Returns Confluent's verdict on a change, or else the findings of the strict check. */
export function compareJsonSchemas(schemas: {
  readonly reader: WrittenJsonSchema;
  readonly writer: WrittenJsonSchema;
}): readonly Incompatibility[] {
  const strict = () => jsonSchemaIncompatibilities({ reader: schemas.reader.schema, writer: schemas.writer.schema });
  const confluent = confluentIncompatibilities(schemas);
  return confluent === undefined ? strict() : combineVerdicts(confluent, strict);
}
