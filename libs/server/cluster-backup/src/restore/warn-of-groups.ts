import { TimeSlicer } from '@milena/platform';
import { decodeOffsetEntry } from '../format/offset-entries';
import type { LoadedBackup } from './load-backup';
import type { PlannedTopic } from './plan-topics';
import type { RestorePass } from './restore-pass';
import { namesText } from './restore-report';

/**
 * Reports the groups whose offsets may stand for work that is lost with an unprotected topic. A broker does not know where
 * a group writes, so it can be specific only about the topics that a group reads, or that Kafka Streams names after it.
 */
export async function warnOfGroups(
  { report, platform }: RestorePass,
  { point, metadata, offsets }: LoadedBackup,
  topics: readonly PlannedTopic[],
): Promise<void> {
  if (offsets === undefined) return;
  const groupOf = (entry: Buffer): string => decodeOffsetEntry(entry).groupId;
  const advice = 'Share groups are not restored. Set the start offsets of these before their consumers start';
  report.warnAbout(offsets.get('')?.map(groupOf) ?? [], advice);
  // By name, because a topic that was created again or restored since the point has another id.
  const pointNames = new Set(Array.from((point?.metadata ?? metadata).topics.values(), ({ name }) => name));
  const unprotected = topics.filter(({ name, backups }) => backups.size === 0 && pointNames.has(name));
  if (unprotected.length === 0) return;
  const unprotectedIds = new Set(unprotected.map(({ sourceId }) => sourceId));
  const related = new Map<string, Set<string>>();
  const slicer = new TimeSlicer(platform);
  for (const { sourceId, name } of topics) {
    for (const groupId of offsets.get(sourceId)?.map(groupOf) ?? []) {
      const names = related.get(groupId) ?? new Set<string>();
      related.set(groupId, unprotectedIds.has(sourceId) ? names.add(name) : names);
    }
    if (slicer.isDue()) await slicer.pause();
  }
  for (const { name } of unprotected)
    for (const { index } of name.matchAll(/-/g)) related.get(name.slice(0, index))?.add(name);
  for (const [groupId, names] of related) {
    const message = `Group '${groupId}' uses topics that were not protected, so its application may compute wrong results`;
    report.warnAbout([...names], message);
  }
  report.warnAbout(
    [...related].flatMap(([groupId, names]) => (names.size === 0 ? [groupId] : [])),
    `What an application had written to an unprotected topic (${namesText(unprotected.map(({ name }) => name))}) may be lost, and is not written again. Reset the offsets of these groups if they write to one`,
  );
}
