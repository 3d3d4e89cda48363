import { toJson, toJsonString } from '@bufbuild/protobuf';
import { base64Encode } from '@bufbuild/protobuf/wire';
import { timestampDate } from '@bufbuild/protobuf/wkt';
import { RecordHeaderSchema, RecordSchema, type Record as KafkaRecord } from '@milena/proto/admin/record';
import { isTruncated, type RecordData } from './record-data';

/** What a spreadsheet may evaluate (OWASP, "CSV Injection"), including the full-width forms of the signs. */
const FORMULA = /^(?:[\t\r\n]|\s*[=+\-@\uff1d\uff0b\uff0d\uff20])/;
const JSON_OPTIONS = { useProtoFieldName: true };
const CSV_HEADER = [
  'partition_index',
  'offset',
  'time',
  'key',
  'key_encoding',
  'value',
  'value_encoding',
  'headers',
  'decoded_key',
  'decoded_value',
];

/** A file format for records. */
export interface ExportFormat {
  readonly name: string;
  readonly extension: string;
  /** What precedes the lines of the records. */
  readonly header: string;
  readonly lines: (records: readonly KafkaRecord[]) => string[];
}

/** One line per record, in the JSON form of the admin API. It is lossless, except with `content_omitted`. */
export const JSON_LINES: ExportFormat = { name: 'JSON lines', extension: 'jsonl', header: '', lines: toJsonLines };

/** CSV (RFC 4180). A field that looks like a formula gets a leading apostrophe. */
export const CSV: ExportFormat = { name: 'CSV', extension: 'csv', header: csvLine(CSV_HEADER), lines: toCsv };

function toJsonLines(records: readonly KafkaRecord[]): string[] {
  return records.map((record) => `${toJsonString(RecordSchema, record, JSON_OPTIONS)}\n`);
}

function toCsv(records: readonly KafkaRecord[]): string[] {
  const rows = records.map(
    ({
      partitionIndex,
      offset,
      time,
      keyData,
      valueData,
      headers,
      keySizeBytes,
      valueSizeBytes,
      decodedKey,
      decodedValue,
    }) => [
      `${partitionIndex}`,
      `${offset}`,
      time === undefined ? '' : timestampDate(time).toISOString(),
      ...withEncoding(keyData.value, keySizeBytes),
      ...withEncoding(valueData.value, valueSizeBytes),
      JSON.stringify(headers.map((header) => toJson(RecordHeaderSchema, header, JSON_OPTIONS))),
      ...[decodedKey, decodedValue].map((decoded) => (decoded?.errorMessage === '' ? decoded.json : '')),
    ],
  );
  return rows.map(csvLine);
}

function csvLine(fields: readonly string[]): string {
  return `${fields.map(csvField).join(',')}\r\n`;
}

function withEncoding(data: RecordData, completeBytes: number): readonly string[] {
  if (data === undefined) return ['', 'null'];
  const suffix = isTruncated(data, completeBytes) ? '-truncated' : '';
  return typeof data === 'string' ? [data, `text${suffix}`] : [base64Encode(data), `base64${suffix}`];
}

function csvField(text: string): string {
  return `"${FORMULA.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`;
}
