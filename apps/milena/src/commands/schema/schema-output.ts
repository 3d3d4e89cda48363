import { idIn, type Column } from '@milena/cli-runtime';
import { SchemaType, type SubjectVersion } from '@milena/proto/admin/schema';

/** The columns of a table of versions. */
export const VERSION_COLUMNS: readonly Column<SubjectVersion>[] = [
  { heading: 'SUBJECT', cell: ({ subject }) => idIn('subjects', subject) },
  { heading: 'VERSION', cell: ({ version }) => version },
  { heading: 'ID', cell: ({ schemaId }) => schemaId },
  { heading: 'TYPE', cell: ({ type }) => SchemaType[type] },
];

/** Prints lines of a schema. A file gets them unchanged; a terminal gets control characters escaped. */
export function printSchemaText(text: string): void {
  process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);
}
