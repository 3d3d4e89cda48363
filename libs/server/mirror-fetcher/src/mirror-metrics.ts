import type { MetadataImage } from '@milena/metadata';
import { totalOffsetLag, type OffsetLag } from '@milena/mirror';
import { groupBy } from '@milena/model';
import type { Meter, MetricSample } from '@milena/platform';
import type { LinkFetcher } from './link-fetcher';
import type { MirroredPartition } from './mirrored-partition';

interface MetricSources {
  readonly image: () => MetadataImage | undefined;
  readonly links: ReadonlyMap<string, LinkFetcher>;
  readonly partitions: () => Iterable<MirroredPartition>;
}

/** Registers the metrics of the mirror partitions that a broker leads. They have no series without a link. */
export function registerMirrorMetrics(meter: Meter, { image, links, partitions }: MetricSources): void {
  const byLink = (read: (totals: LinkFetcher['totals']) => number) => () =>
    Array.from(links.values(), ({ link, totals }) => ({ labels: { link: link.name }, value: read(totals) }));
  const byTopic = (read: (ofTopic: readonly MirroredPartition[]) => number | undefined) => (): MetricSample[] =>
    [...groupBy(partitions(), ({ topic }) => topic)].flatMap(([topic, ofTopic]) => {
      const value = read(ofTopic);
      const link = links.get(ofTopic[0]?.linkId ?? '')?.link.name ?? '';
      return value === undefined ? [] : [{ labels: { link, topic }, value }];
    });
  meter.gauge(
    'milena_mirror_lag_records',
    'Offsets that the source had at its last response and the mirror has not committed, in the partitions that this broker leads.',
    byTopic((ofTopic) => totalOffsetLag(ofTopic.map(offsetLagOf))),
  );
  meter.gauge(
    'milena_mirror_lag_seconds',
    'Time since the mirror last had all records of the source, in the most lagging partition that this broker leads.',
    byTopic((ofTopic) => ofTopic.reduce((most, mirrored) => Math.max(most, mirrored.status().lagMs / 1000), 0)),
  );
  meter.gauge(
    'milena_mirror_stopped_partitions',
    'Mirror partitions that this broker leads, and that have stopped until an administrator resumes them.',
    byTopic(
      (ofTopic) =>
        ofTopic.filter(({ leader, partition }) => image()?.mirrorPartition(leader.topicId, partition)?.stop).length,
    ),
  );
  meter.total(
    'milena_mirror_fetched_bytes_total',
    'Bytes of record batches fetched from the source.',
    byLink(({ fetchedBytes }) => fetchedBytes),
  );
  meter.total(
    'milena_mirror_fetch_errors_total',
    'Failed attempts to fetch or append, counted per partition.',
    byLink(({ errors }) => errors),
  );
  meter.total(
    'milena_mirror_throttled_seconds_total',
    "Time for which the link's rate limit or a quota of the source delayed fetches, summed over the source brokers.",
    byLink(({ throttledMs }) => throttledMs / 1000),
  );
  meter.total(
    'milena_mirror_missed_offsets_total',
    'Offsets that the source deleted before they were mirrored.',
    byLink(({ missedOffsets }) => missedOffsets),
  );
  meter.total(
    'milena_mirror_truncated_offsets_total',
    'Mirrored offsets that were deleted to follow a truncation of the source.',
    byLink(({ truncatedOffsets }) => truncatedOffsets),
  );
}

function offsetLagOf(mirrored: MirroredPartition): OffsetLag {
  const { sourceEndOffset, highWatermark, lagMs } = mirrored.status();
  const lastKnown = sourceEndOffset < 0 ? undefined : Math.max(0, sourceEndOffset - highWatermark);
  return { lastKnown, isCurrent: lagMs === 0 };
}
