// Normalizes the parts of a response that differ between any two brokers: IDs, ports and times.

/** Fields that are not compared. Kafka often has no error message where Milena does, and throttle times vary. */
const ignored = new Set(['Version', 'UnknownTags', 'ThrottleMillis', 'ErrorMessage']);
/** Fields for which only set or unset is compared. */
const ownToEach = new Set([
  ...['ClusterID', 'Port', 'ProducerID', 'Dir', 'TotalBytes', 'UsableBytes', 'FinalizedFeaturesEpoch'],
  ...['Timestamp', 'MaxTimestamp', 'LastTimestamp', 'LogAppendTime', 'StartTimestamp', 'JoinTimestamp'],
  ...['LastFetchTimestamp', 'LastCaughtUpTimestamp', 'IncarnationID'],
]);
const nothing = new Set<unknown>([null, -1, '']);
const idBytes = 16;
const byProducerId = (left: { ProducerID: number | string }, right: { ProducerID: number | string }) =>
  Number(left.ProducerID) - Number(right.ProducerID);

/**
 * Returns the response with placeholders for IDs. `members` maps member IDs consistently across responses, and the
 * suffix `run` is removed from names.
 */
export function comparable(
  value: unknown,
  { run, members }: { run: string; members: Map<string, string> },
  field = '',
): unknown {
  if (Array.isArray(value)) {
    if (value.length === idBytes && value.every(Number.isInteger)) return value.some(Boolean) ? 'an id' : 'no id';
    // Kafka lists producers in the order of a hash map, which depends on the ids that concurrent areas have left to them.
    const ordered: unknown[] = field === 'ActiveProducers' ? value.toSorted(byProducerId) : value;
    return ordered.map((each) => comparable(each, { run, members }, field));
  }
  if (typeof value === 'object' && value !== null) {
    const entries: [string, unknown][] = Object.entries(value).filter(([name]) => !ignored.has(name));
    return Object.fromEntries(entries.map(([name, each]) => [name, comparable(each, { run, members }, name)]));
  }
  if (ownToEach.has(field)) return nothing.has(value) ? value : 'something';
  if (typeof value !== 'string' || value === '') return value;
  if (['MemberID', 'LeaderID', 'Leader'].includes(field)) {
    if (!members.has(value)) members.set(value, `member ${members.size + 1}`);
    return members.get(value);
  }
  return value.replaceAll(`-${run}`, '');
}
