import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { World } from '../../world';

/**
 * Checks acknowledged and consumed records, offset by offset. P1: an acknowledged record is read at its offset. P3: all
 * readers see the same record at an offset. P7, P14: no offset is assigned twice or is negative. T1: no value appears
 * at two offsets.
 */
export class ProducedHistory {
  /** By partition and offset: the value that must stay there, and who first reported it. */
  readonly #known = new Map<string, Map<number, { readonly value: string; readonly by: string }>>();
  /** By partition, then value: the offset it was seen at. */
  readonly #places = new Map<string, Map<string, number>>();
  /** By partition: values that were acknowledged. */
  readonly #acknowledged = new Map<string, Set<string>>();

  constructor(
    private readonly world: World,
    /** Called when a client has seen the records before `end`, in an acknowledgement or a fetch. */
    private readonly onReported: (topicPartition: TopicPartition, end: number) => void = () => undefined,
  ) {}

  /** Number of acknowledged records so far. */
  get acknowledged(): number {
    let sum = 0;
    for (const values of this.#acknowledged.values()) sum += values.size;
    return sum;
  }

  /** Checks an acknowledgement of `values`, starting at `baseOffset`. */
  acked(topicPartition: TopicPartition, baseOffset: number, values: readonly string[], producer: string): void {
    const name = topicPartitionName(topicPartition);
    if (baseOffset < 0)
      this.world.report('P14 offset of an acknowledgement', `${name}: ${producer} got base offset ${baseOffset}`);
    this.onReported(topicPartition, baseOffset + values.length);
    const acknowledged = this.#acknowledged.get(name) ?? new Set<string>();
    this.#acknowledged.set(name, acknowledged);
    values.forEach((value, index) => {
      acknowledged.add(value);
      this.#observe(name, baseOffset + index, value, `the acknowledgement to ${producer}`);
    });
  }

  /** Checks a value that a consumer read at an offset below the high watermark. */
  read(topicPartition: TopicPartition, offset: number, value: string, reader: string): void {
    this.onReported(topicPartition, offset + 1);
    this.#observe(topicPartitionName(topicPartition), offset, value, reader);
  }

  /** Checks the final contents of a partition against everything that was acknowledged or read. */
  concludes(topicPartition: TopicPartition, values: ReadonlyMap<number, string>): void {
    const name = topicPartitionName(topicPartition);
    for (const [offset, { value, by }] of this.#known.get(name) ?? []) {
      const found = values.get(offset);
      if (found === value) continue;
      const is = found === undefined ? 'nothing' : `"${found}"`;
      this.world.report('P1 acknowledged record present', `${name} holds ${is} at ${offset}; "${value}" by ${by}`);
    }
    this.#checkSequences(name, values);
  }

  #observe(name: string, offset: number, value: string, by: string): void {
    const known = this.#known.get(name) ?? new Map<number, { value: string; by: string }>();
    const places = this.#places.get(name) ?? new Map<string, number>();
    this.#known.set(name, known);
    this.#places.set(name, places);
    const before = known.get(offset);
    if (before === undefined) known.set(offset, { value, by });
    else if (before.value !== value) {
      const description = `"${before.value}" by ${before.by}, "${value}" by ${by}`;
      this.world.report('P3 consistent read', `${name} at ${offset}: ${description}`);
    }
    const place = places.get(value);
    if (place === undefined) places.set(value, offset);
    else if (place !== offset)
      this.world.report('T1 no duplicate', `${name}: "${value}" at ${place} and at ${offset} (${by})`);
  }

  /** Checks T1: each producer's records appear in the log as 0, 1, 2 ..., without gaps or duplicates. */
  #checkSequences(name: string, values: ReadonlyMap<number, string>): void {
    const next = new Map<string, number>();
    for (const offset of [...values.keys()].sort((left, right) => left - right)) {
      const [producer = '', sequence] = (values.get(offset) ?? '').split(':');
      const expected = next.get(producer) ?? 0;
      next.set(producer, expected + 1);
      if (Number(sequence) === expected) continue;
      this.world.report(
        'T1 contiguous sequences',
        `${name}: ${producer}:${sequence} at offset ${offset}, expected sequence ${expected}`,
      );
      return;
    }
  }
}
