/** The status codes of a StreamsGroupHeartbeat response, under Kafka's names. */
export type StreamsStatusCode =
  | 'STALE_TOPOLOGY'
  | 'MISSING_SOURCE_TOPICS'
  | 'INCORRECTLY_PARTITIONED_TOPICS'
  | 'MISSING_INTERNAL_TOPICS'
  | 'SHUTDOWN_APPLICATION'
  | 'ASSIGNMENT_DELAYED'
  | 'MISSING_CLIENT_TAGS';

/** One status in a StreamsGroupHeartbeat response. */
export interface StreamsStatus {
  readonly code: StreamsStatusCode;
  /** Human-readable explanation. */
  readonly detail: string;
}

const NAMES_SHOWN = 3;

/** Formats the first few names in sorted order, followed by the number omitted. */
export function summary(names: Iterable<string>): string {
  const sorted = [...new Set(names)].sort();
  const more = sorted.length - NAMES_SHOWN;
  return `${sorted.slice(0, NAMES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
