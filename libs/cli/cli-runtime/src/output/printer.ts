import { printable } from '@milena/model';

/** An output format. `json` prints one document; `ndjson` prints one line of JSON per row. */
export type OutputFormat = 'table' | 'json' | 'yaml' | 'ndjson';

/** The output formats. The first is the default. */
export const OUTPUT_FORMATS: readonly OutputFormat[] = ['table', 'json', 'yaml', 'ndjson'];

/** A column of a table: its heading and the text of a row's cell. An undefined cell is printed as `-`. */
export interface Column<Row> {
  readonly heading: string;
  readonly cell: (row: Row) => string | number | undefined;
}

/** Prints `rows` to stdout as a table, or `data` (by default the rows) in a machine-readable format. */
export async function printRows<Row>(
  format: OutputFormat,
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  data: unknown = rows,
): Promise<void> {
  process.stdout.write(format === 'table' ? tableText(rows, columns) : await dataText(format, data));
}

/** Prints one object to stdout. As a table, it has one `name  value` row per field. */
export async function printObject(format: OutputFormat, object: Readonly<Record<string, unknown>>): Promise<void> {
  const columns: Column<readonly [string, unknown]>[] = [
    { heading: 'NAME', cell: ([name]) => name },
    { heading: 'VALUE', cell: ([, value]) => (typeof value === 'string' ? value : (JSON.stringify(value) ?? '-')) },
  ];
  await printRows(format, Object.entries(object), columns, object);
}

/**
 * Serializes data with a trailing newline. A list becomes one JSON document, one YAML document, or one line of JSON per
 * item.
 */
export async function dataText(format: Exclude<OutputFormat, 'table'>, data: unknown): Promise<string> {
  if (format === 'json') return `${JSON.stringify(data)}\n`;
  if (format === 'ndjson') {
    return (Array.isArray(data) ? data : [data]).map((item) => `${JSON.stringify(item)}\n`).join('');
  }
  const { stringify } = await import('yaml');
  return stringify(data, { aliasDuplicateObjects: false, lineWidth: 0 });
}

/**
 * Renders a table without borders, so that it is easy to grep. Columns are padded to their widest cell and two spaces
 * apart. Control characters are escaped.
 */
export function tableText<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): string {
  const lines = [
    columns.map(({ heading }) => heading),
    ...rows.map((row) => columns.map(({ cell }) => printable(`${cell(row) ?? '-'}`))),
  ];
  const widths = columns.map((_, index) => lines.reduce((most, line) => Math.max(most, line[index]?.length ?? 0), 0));
  const padded = (line: readonly string[]) => line.map((cell, index) => cell.padEnd(widths[index] ?? 0));
  return `${lines.map((line) => padded(line).join('  ').trimEnd()).join('\n')}\n`;
}
