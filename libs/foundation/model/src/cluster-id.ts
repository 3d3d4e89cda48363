/** Longest cluster id. With every character escaped, it still fits into meta.properties and a Kafka protocol string. */
export const CLUSTER_ID_CHARACTERS_MAX = 4_096;

/** Whether `text` can be a cluster id. As in Kafka, a cluster id is any text; only generated ids are UUIDs. */
export function isClusterId(text: string): boolean {
  return text.length > 0 && text.length <= CLUSTER_ID_CHARACTERS_MAX;
}
