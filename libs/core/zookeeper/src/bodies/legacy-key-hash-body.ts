import { jsonBody, listOf, readJsonBody, required, text } from './json';

/** Encodes /config/legacy-key-hash: the ids of the internal topics with the key hash of early builds (decision 75). */
export function legacyKeyHashBody(topicIds: readonly string[]): Buffer {
  return jsonBody({ version: 1, topic_ids: topicIds });
}

/** Reads the topic ids in /config/legacy-key-hash. Throws MalformedInput. */
export function readLegacyKeyHashBody(data: Buffer | undefined): readonly string[] {
  return required(readJsonBody(data), 'topic_ids', listOf(text));
}
