/** The order in which Kafka's hash map of entity types iterates. */
const ORDER = ['client-id', 'user', 'ip'];

/** Sorts the parts of a quota entity as Kafka returns them, because some applications read them by position. */
export function inKafkaOrder<Part extends { readonly entityType: string }>(parts: readonly Part[]): readonly Part[] {
  return [...parts].sort((left, right) => ORDER.indexOf(left.entityType) - ORDER.indexOf(right.entityType));
}
