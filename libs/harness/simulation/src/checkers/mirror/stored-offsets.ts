import { offsetCommitKey, offsetCommitValue } from '@milena/kafka-protocol';
import { decodeRecords } from '@milena/record-batch';
import type { ReplicaView } from './changed-logs';

/** The offset commits that any replica of the source's offsets topic has ever had. The topic has no other records. */
export class StoredOffsets {
  readonly #highest = new Map<string, number>();

  observe({ appended }: Pick<ReplicaView, 'appended'>): void {
    for (const { key, value } of appended.flatMap(({ bytes }) => decodeRecords(bytes))) {
      if (key === null || value === null) continue;
      const { group } = offsetCommitKey.decode(key);
      this.#highest.set(group, Math.max(this.highestOf(group), Number(offsetCommitValue.decode(value).offset)));
    }
  }

  /** Returns the highest offset that was stored for a group, even if the source has lost it since; -1 if there is none. */
  highestOf(group: string): number {
    return this.#highest.get(group) ?? -1;
  }
}
