import type { MetadataRecord } from '@milena/metadata';
import type { World } from '../../world';

/** Checks Z2: a client's writes take effect in the order sent and at most once, whatever responses it received. */
export class SentOrder {
  readonly #last = new Map<string, number>();

  constructor(private readonly world: World) {}

  /** Returns the znode data that identifies write `number` of `client`. */
  static value(client: string, number: number): string {
    return `${client}:${number}`;
  }

  /** Checks a newly committed record. */
  committed(record: MetadataRecord): void {
    if (record.type !== 'ZnodeTransactionRecord') return;
    for (const change of record.changes) {
      if (change.kind !== 'create' && change.kind !== 'data') continue;
      const [client = '', text] = `${change.data}`.split(':');
      const last = this.#last.get(client) ?? 0;
      const number = Number(text);
      this.#last.set(client, number);
      if (number > last) continue;
      this.world.report('Z2 order in a session', `write ${number} of ${client} took effect after its write ${last}`);
    }
  }
}
