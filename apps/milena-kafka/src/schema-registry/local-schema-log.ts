import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { failure, success, type Result } from '@milena/model';
import type { SchemaLog, SchemaLogConsumer, SchemaLogRecord, SchemaLogView } from '@milena/schema-registry-server';
import { parseJson } from '@milena/schemas';

/** A batch in the file: the key and the value of each record, which are JSON text. */
type Line = readonly (readonly [string | null, string | null])[];

/**
 * The log of a registry that has only one instance. It is no topic, so the faults and the resets of the brokers neither
 * affect the registry nor count its requests.
 */
export class LocalSchemaLog<State> implements SchemaLog<State> {
  view: SchemaLogView<State>;
  readonly problem = undefined;
  readonly isProtectionDenied = false;
  #isClosed = false;

  /** Replays `file`, and appends to it. Without a file, only the state is retained. */
  constructor(
    private readonly consumer: SchemaLogConsumer<State>,
    private readonly file: string | undefined,
  ) {
    this.view = { state: consumer.createState(), endOffset: 0 };
    const lines = file !== undefined && existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
    const bytes = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
    // A killed process can leave an incomplete line, whose batch was never acknowledged.
    for (const line of lines.map((text) => (parseJson(text) ?? []) as Line))
      this.#apply(line.map(([key, value]) => ({ key: bytes(key), value: bytes(value) })));
  }

  async catchUp(): Promise<Result<SchemaLogView<State>>> {
    return success(this.view);
  }

  async append(records: readonly SchemaLogRecord[], expectedOffset: number): Promise<Result<'appended' | 'conflict'>> {
    if (this.#isClosed) return failure('UNKNOWN_SERVER_ERROR', 'this Kafka was stopped');
    if (expectedOffset !== this.view.endOffset) return success('conflict');
    const line: Line = records.map(({ key, value }) => [key?.toString() ?? null, value?.toString() ?? null]);
    try {
      if (this.file !== undefined) appendFileSync(this.file, `\n${JSON.stringify(line)}`);
    } catch (error) {
      return failure('UNKNOWN_SERVER_ERROR', `cannot write to ${this.file}: ${String(error)}`);
    }
    this.#apply(records);
    return success('appended');
  }

  /** Rejects further appends, because another process may own the file from now on. */
  close(): void {
    this.#isClosed = true;
  }

  #apply(records: readonly SchemaLogRecord[]): void {
    const { state, endOffset } = this.view;
    for (const [index, record] of records.entries())
      this.consumer.apply(state, { ...record, offset: endOffset + index });
    this.view = { state, endOffset: endOffset + records.length };
  }
}
