import type { MetadataRecord } from '@milena/metadata';
import type { World } from '../../world';
import { parentOf } from './znode-history';

const NUMBER = /\d{10}$/;

/**
 * Checks Z7: the sequence numbers under one parent increase for as long as the parent exists, even if earlier children
 * are deleted.
 */
export class SequenceNumbers {
  /** The last sequence number, by parent path. */
  readonly #last = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** Checks a newly committed record. */
  committed(record: MetadataRecord): void {
    if (record.type !== 'ZnodeTransactionRecord') return;
    for (const { kind, path } of record.changes) {
      if (kind === 'delete') this.#last.delete(path);
      if (kind === 'create') this.#checkCreated(path);
    }
  }

  #checkCreated(path: string): void {
    const [text] = NUMBER.exec(path) ?? [];
    if (text === undefined) return;
    const parent = parentOf(path);
    const last = this.#last.get(parent);
    this.#last.set(parent, Number(text));
    if (last === undefined || Number(text) > last) return;
    this.world.report('Z7 sequence numbers', `${path} was created after sequence number ${last}`);
  }
}
