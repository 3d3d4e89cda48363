/** What a group's members are told of its condition, under Kafka's names. */
export type StreamsStatusCode =
  | 'STALE_TOPOLOGY'
  | 'MISSING_SOURCE_TOPICS'
  | 'INCORRECTLY_PARTITIONED_TOPICS'
  | 'MISSING_INTERNAL_TOPICS'
  | 'SHUTDOWN_APPLICATION'
  | 'ASSIGNMENT_DELAYED'
  | 'MISSING_CLIENT_TAGS';

/** One such line. */
export interface StreamsStatus {
  readonly code: StreamsStatusCode;
  /** For people. */
  readonly detail: string;
}

const NAMES_SHOWN = 3;

/** A few names, and how many more there are. */
export function summary(names: Iterable<string>): string {
  const sorted = [...new Set(names)].sort();
  const more = sorted.length - NAMES_SHOWN;
  return `${sorted.slice(0, NAMES_SHOWN).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
