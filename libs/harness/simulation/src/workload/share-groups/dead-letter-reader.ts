import { batchesOf, decodeRecords } from '@milena/record-batch';
import type { KafkaClient } from '../../clients/kafka-client';
import { fetchPartition } from '../records/fetch-partition';

/** An entry of a dead-letter topic (KIP-1191): the position and the value of the archived record. */
export interface DeadLetter {
  readonly partition: number;
  readonly offset: number;
  readonly value: string | undefined;
}

/** Reads a dead-letter topic with one partition up to its high watermark; retries until its leader responds. */
export async function readDeadLetters(client: KafkaClient, topic: string): Promise<readonly DeadLetter[]> {
  const letters: DeadLetter[] = [];
  for (let fetchOffset = 0; ;) {
    const found = await fetchPartition(client, { topic, partition: 0 }, { fetchOffset, isolation: 'uncommitted' });
    if (found === undefined) await Promise.all([client.refresh([topic]), client.pause(10)]);
    for (const { header, bytes } of batchesOf(found?.records ?? Buffer.alloc(0))) {
      for (const { headers, value } of decodeRecords(bytes)) {
        const number = (name: string): number =>
          Number(headers.find(({ key }) => key === `__dlq.errors.${name}`)?.value?.toString());
        letters.push({ partition: number('partition'), offset: number('offset'), value: value?.toString() });
      }
      fetchOffset = header.nextOffset;
    }
    if (found !== undefined && fetchOffset >= found.highWatermark) return letters;
  }
}
