import type { MetadataImage } from '@milena/metadata';

/** The dynamic broker configs that decide when records are deleted. */
const RETENTION_KEY = /^log\.(retention\.|cleanup\.policy$|cleaner\.(delete\.retention|min\.compaction\.lag)\.ms$)/;

/**
 * Yields a sentence for each broker-level retention config that differs between Milena and Kafka. Broker configs do not go
 * back, and Kafka deletes records by its old value before an operator can repeat the change.
 */
export function* retentionBlockers(
  milena: MetadataImage,
  kafka: MetadataImage,
  brokerIds: readonly number[],
): Iterable<string> {
  for (const name of ['', ...brokerIds.map(String)]) {
    const now = milena.config({ type: 'BROKER', name });
    const before = kafka.config({ type: 'BROKER', name });
    for (const key of new Set([...now.keys(), ...before.keys()])) {
      if (!RETENTION_KEY.test(key) || now.get(key) === before.get(key)) continue;
      const hint = `start Milena, set the retention on the topics, and ${before.has(key) ? `set ${key} to ${before.get(key)}` : `delete ${key}`}`;
      yield `${key} of broker ${name || '<default>'} changed after the adoption, so Kafka could delete records; ${hint}`;
    }
  }
}
