import { ANY_RECORD_NAME, failure, type RecordPart, type Result, type SchemaIdOrGuid, type Steps } from '@milena/model';
import {
  REJECTED_RECORDS_MAX,
  walkSchemaIds,
  type BatchHeader,
  type RejectedBatch,
  type RejectedRecord,
} from '@milena/record-batch';
import type { ValidatedPart } from '../replica/topic-settings';

/** A broker's knowledge of the schema ids and GUIDs that are registered under each subject. */
export interface SubjectIds {
  /** Returns the ids that the last lookup found, which may be incomplete. */
  cached(subject: string): ReadonlySet<SchemaIdOrGuid> | undefined;
  /** Resolves to a set that has every id that was registered before this call. Never rejects. */
  lookUp(subject: string): Promise<Result<ReadonlySet<SchemaIdOrGuid>>>;
}

/** The most distinct ids of a batch's keys or values that are retained for one lookup. */
const UNKNOWN_IDS_MAX = 1_000;

/** Java's producer and librdkafka both retry this error, and take it as proof that nothing was appended. */
export const retryLater = (reason: string): RejectedBatch =>
  failure('NOT_ENOUGH_REPLICAS', `The schema ids of the batch cannot be validated now: ${reason}. Retry later.`).error;

/** The validation of the schema ids in the keys, or in the values, of one produced batch. */
export class SchemaCheck {
  readonly #part: RecordPart;
  readonly #subject: string;
  /** The indexes of the records, by each id that is not cached. Records without an id are under undefined. */
  readonly #suspects = new Map<SchemaIdOrGuid | undefined, number[]>();
  #hasTooManyIds = false;

  constructor(
    private readonly subjectIds: SubjectIds,
    topic: string,
    { part, strategy }: ValidatedPart,
  ) {
    this.#part = part;
    if (strategy.endsWith('.TopicNameStrategy')) this.#subject = `${topic}-${part}`;
    else this.#subject = strategy.endsWith('.RecordNameStrategy') ? ANY_RECORD_NAME : `${topic}-${ANY_RECORD_NAME}`;
  }

  /** Whether every record that `scan` saw has a cached id. */
  get hasPassed(): boolean {
    return this.#suspects.size === 0;
  }

  /** Reads the ids of uncompressed, well-formed records, and does not retain the records. */
  scan(records: Buffer, header: BatchHeader): Steps {
    const cached = this.subjectIds.cached(this.#subject);
    let listed = 0;
    return walkSchemaIds(records, header, this.#part, (index, id) => {
      if (id !== undefined && cached?.has(id) === true) return;
      const indexes = this.#suspects.get(id);
      listed += 1;
      if (indexes === undefined && this.#suspects.size < UNKNOWN_IDS_MAX) this.#suspects.set(id, [index]);
      else if (indexes === undefined) this.#hasTooManyIds = true;
      else if (listed <= REJECTED_RECORDS_MAX) indexes.push(index);
    });
  }

  /** Looks up the ids that are not cached. Resolves to the invalid records, or fails with a retriable error. */
  async invalidRecords(): Promise<Result<readonly RejectedRecord[]>> {
    const part = this.#part;
    const withoutId = this.#suspects.get(undefined);
    if (withoutId !== undefined || this.hasPassed) {
      const message = `the ${part} does not begin with a schema id, which confluent.${part}.schema.validation requires, and has no valid one in a header`;
      return { ok: true, value: withoutId?.map((index) => ({ index, message })) ?? [] };
    }
    const registered = await this.subjectIds.lookUp(this.#subject);
    if (!registered.ok) return { ok: false, error: retryLater(registered.error.message) };
    const invalid = [...this.#suspects].flatMap(([id = 0, indexes]) => {
      const name = typeof id === 'string' ? 'GUID' : 'id';
      const message = `schema ${name} ${id} of the ${part} is not registered under subject '${this.#subject}'`;
      return registered.value.has(id) ? [] : indexes.map((index) => ({ index, message }));
    });
    if (invalid.length > 0 || !this.#hasTooManyIds) return { ok: true, value: invalid };
    return { ok: false, error: retryLater(`it has more than ${UNKNOWN_IDS_MAX} ids that were not cached`) };
  }
}
