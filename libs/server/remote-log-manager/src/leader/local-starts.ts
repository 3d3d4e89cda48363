import { maxOffset, minOffset, ZERO_OFFSET, type Offset, type ReportedLocalStarts } from '@milena/model';

/** The first offset on the disk of each replica, by broker id; undefined for a replica that has not reported it. */
type Reports = ReadonlyMap<number, Offset | undefined>;

/** Adds the reports of the current replicas to the committed ones. Returns `earlier` itself if that changes nothing. */
export function withReports(
  earlier: ReportedLocalStarts | undefined,
  reports: Reports,
): ReportedLocalStarts | undefined {
  const starts = [earlier?.lowest, ...reports.values()].filter((start) => start !== undefined);
  if (starts.length === 0) return undefined;
  // A replica that was removed without a report may have had all records. A later one on its broker is another replica.
  const isUnknown = reports.size > 0 && earlier?.unreported.some((id) => !reports.has(id)) === true;
  const lowest = isUnknown ? ZERO_OFFSET : starts.reduce((left, right) => minOffset(left, right));
  const unreported = (earlier?.unreported ?? [...reports.keys()]).filter((id) => reports.get(id) === undefined);
  return lowest === earlier?.lowest && unreported.length === earlier.unreported.length
    ? earlier
    : { lowest, unreported };
}

/** Returns the offset from which all current replicas have the records; undefined until all have reported. */
export function highestLocalStart(reports: Reports): Offset | undefined {
  const starts = [...reports.values()].filter((start) => start !== undefined);
  if (starts.length === 0 || starts.length < reports.size) return undefined;
  return starts.reduce((left, right) => maxOffset(left, right));
}
