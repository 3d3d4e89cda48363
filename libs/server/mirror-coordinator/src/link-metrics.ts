import type { MirrorTopicState } from '@milena/metadata';
import type { MetricSample } from '@milena/platform';
import type { CoordinatorContext } from './coordinator-context';
import type { LinkWorker } from './link-worker';
import { isSyncing } from './round/link-rounds';

const STATES: readonly MirrorTopicState[] = ['mirroring', 'paused', 'promoting', 'failed', 'promoted', 'failed-over'];

/** Registers the gauges of the links that a broker coordinates. */
export function registerLinkMetrics(
  { platform, image }: CoordinatorContext,
  workers: () => Iterable<LinkWorker>,
): void {
  const gauge = (name: string, help: string, read: (worker: LinkWorker) => readonly MetricSample[]): void =>
    platform.meter.gauge(name, help, () =>
      [...workers()].flatMap((worker) =>
        read(worker).map(({ labels, value }) => ({ labels: { link: worker.link.name, ...labels }, value })),
      ),
    );
  gauge(
    'milena_mirror_link_sync_age_seconds',
    'Time since the last round of a mirror link without an error began. Absent for a paused or final link.',
    ({ link, rounds, syncingSinceMs }) => {
      const ageMs = platform.clock.wallMs() - Math.max(rounds.lastSuccessMs, syncingSinceMs);
      return isSyncing(link) ? [{ labels: {}, value: Math.max(0, ageMs) / 1000 }] : [];
    },
  );
  gauge('milena_mirror_topics', 'Topics of a mirror link, by state.', ({ link }) => {
    const topics = image().mirrorTopicsOf(link.id);
    return STATES.map((state) => ({ labels: { state }, value: topics.filter((each) => each.state === state).length }));
  });
  gauge(
    'milena_mirror_conflicting_topics',
    'Selected source topics that are not mirrored, because a topic of this cluster has their name.',
    ({ rounds }) => [
      { labels: {}, value: rounds.report.warnings.filter(({ kind }) => kind === 'topic-conflict').length },
    ],
  );
  gauge(
    'milena_mirror_records_after_cutover',
    'Offsets that the source has beyond the promotion or failover of the topics of a mirror link.',
    ({ rounds }) => [
      { labels: {}, value: rounds.report.warnings.reduce((sum, { offsetCount = 0 }) => sum + offsetCount, 0) },
    ],
  );
}
