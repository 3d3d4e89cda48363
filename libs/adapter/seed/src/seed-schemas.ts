import { checkIntegerInRange, checkPropertyNames, entriesOf } from './checks';

/** The registration of one version of a subject, as a POST request of Confluent's REST API. */
export interface SeedSchema {
  readonly subject: string;
  readonly path: string;
  /** JSON text. */
  readonly body: string;
}

/** Parses the option `schemaRegistry`: a boolean, or `{ port, subjects }`. Returns the registrations in their order. */
export function parseSchemas(given: unknown = false): readonly SeedSchema[] {
  if (typeof given === 'boolean') return [];
  checkPropertyNames(given, ['port', 'subjects'], 'schemaRegistry');
  checkIntegerInRange('schemaRegistry.port', given.port, [0, 65_535]);
  return entriesOf('schemaRegistry.subjects', given.subjects).flatMap(([subject, versions]) =>
    [versions].flat().map((version) => {
      checkPropertyNames(version, ['schema', 'schemaType', 'references'], `a schema of subject ${subject}`);
      const schema = typeof version.schema === 'string' ? version.schema : JSON.stringify(version.schema);
      const path = `/subjects/${encodeURIComponent(subject)}/versions`;
      return { subject, path, body: JSON.stringify({ ...version, schema }) };
    }),
  );
}
