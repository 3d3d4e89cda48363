import type { Plain } from '@milena/cluster-protocol';
import type { MetadataDelta, MetadataImage, MirrorLink, MirrorPromotion } from '@milena/metadata';
import type { SyncProblem } from '@milena/mirror';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { CoordinatorContext } from './coordinator-context';
import { compareOffsets } from './groups/compare-offsets';
import { clipMessage, warningOnWire } from './link-report';
import { Promotion } from './promotion/promotion';
import { isSyncing, LinkRounds } from './round/link-rounds';
import type { LocalRound, Round, Warning } from './round/round';

/** Time between two checks of the promotions, unless a check takes longer. */
const PROMOTION_CHECK_MS = 250;
const ACTIVE_GROUPS_MAX = 100;
/** The sync intervals for which a step must fail before the preflight check reports it. A leader change takes fewer. */
const LASTING_INTERVALS = 3;
/** Comparisons take turns with the sync of the group offsets, so each one that waits delays it. */
const COMPARISONS_MAX = 4;

/** Coordinates one link, for as long as this broker has that role. */
export class LinkWorker {
  readonly rounds: LinkRounds;
  /** When the link last became this broker's, or was resumed, in milliseconds since 1970. */
  syncingSinceMs: number;
  readonly #promotions = new Map<Uuid, Promotion>();
  readonly #task: BackgroundTask;
  /** Whether the last round has reached the source. */
  #reached: Result<void> = success(undefined);
  #nextRoundMs = -Infinity;
  #comparisonCount = 0;

  constructor(
    private readonly context: CoordinatorContext,
    public link: MirrorLink,
  ) {
    this.rounds = new LinkRounds(context, link.name);
    this.syncingSinceMs = context.platform.clock.wallMs();
    this.#task = new BackgroundTask(context.platform, { name: 'mirror-link-sync', run: () => this.#run() });
    this.#task.trigger();
  }

  apply(link: MirrorLink, delta: MetadataDelta, image: MetadataImage): void {
    if (!isSyncing(this.link)) this.syncingSinceMs = this.context.platform.clock.wallMs();
    const hasChanged = link.version !== this.link.version;
    this.link = link;
    if (hasChanged) this.#nextRoundMs = -Infinity;
    if (hasChanged || [...delta.changedMirrorTopics].some((id) => image.mirrorTopic(id)?.state === 'promoting'))
      this.#task.trigger();
  }

  status(includesSourceEnds: boolean): Plain<Rpc.MirrorLinkStatus> {
    const { report, offsets, sourceEnds, lastSuccessMs } = this.rounds;
    const image = this.context.image();
    const promotions = [...this.#promotions].map(([promotionId, { obstacle }]) => {
      const groups = offsets.activeGroups((topicId) => image.mirrorTopic(topicId)?.promotion?.id === promotionId);
      const activeSourceGroups = groups.slice(0, ACTIVE_GROUPS_MAX);
      return {
        promotionId,
        waitingFor: obstacle.waitingFor,
        message: clipMessage(obstacle.message),
        activeSourceGroups,
      };
    });
    return {
      linkId: this.link.id,
      lastSuccessMs,
      errors: isSyncing(this.link) ? report.errors : [],
      ...report.describeWarnings(),
      promotions,
      sourceEnds: includesSourceEnds ? sourceEnds.list() : [],
      groupCount: offsets.groupCount,
    };
  }

  /** What the link's last round could not sync, for the preflight check. */
  syncProblems(): readonly SyncProblem[] | undefined {
    const { platform, server } = this.context;
    const lastingMs = LASTING_INTERVALS * server().number('mirror.sync.interval.ms');
    return this.rounds.syncProblems(platform.clock.wallMs() - lastingMs);
  }

  async compare(
    request: Plain<Rpc.CompareMirrorOffsetsRequest>,
  ): Promise<Result<Plain<Rpc.CompareMirrorOffsetsResponse>>> {
    if (this.#comparisonCount >= COMPARISONS_MAX)
      return failure(
        'THROTTLING_QUOTA_EXCEEDED',
        `Mirror link '${this.link.name}' is being verified ${COMPARISONS_MAX} times already.`,
      );
    this.#comparisonCount += 1;
    const { offsets } = this.rounds;
    const skipped = new Map<string | undefined, Warning>();
    const warn = (warning: Warning): void => void skipped.set(warning.groupId, warning);
    const compared = await offsets.turns.run(() =>
      this.#withSource((round) => compareOffsets({ ...round, warn }, offsets, request)),
    );
    this.#comparisonCount -= 1;
    return compared.ok
      ? success({ ...compared.value, skippedGroups: [...skipped.values()].map(warningOnWire) })
      : compared;
  }

  close(): void {
    this.#task.close();
    for (const promotion of this.#promotions.values()) promotion.close();
    this.#promotions.clear();
  }

  /** Runs a round if one is due, and advances the promotions. */
  async #run(): Promise<void> {
    const { platform, server } = this.context;
    this.#updatePromotions();
    if (platform.clock.monotonicMs() >= this.#nextRoundMs) {
      const { version } = this.link;
      this.#reached = await this.rounds.run(this.#round());
      if (!this.#reached.ok) this.#task.fail(this.#reached.error.message);
      if (this.link.version === version)
        this.#nextRoundMs = platform.clock.monotonicMs() + server().number('mirror.sync.interval.ms');
    }
    const checkedAtMs = platform.clock.monotonicMs();
    for (const promotion of this.#promotions.values()) {
      // Otherwise each promotion would wait for the same timeout.
      const advanced = this.#reached.ok
        ? await this.#withSource((round) => promotion.advance(round).then(success))
        : this.#reached;
      if (!advanced.ok)
        promotion.waitFor({ waitingFor: 'sync', message: `Cannot reach the source: ${advanced.error.message}` });
    }
    if (this.#task.isClosed) return;
    this.#updatePromotions();
    const nowMs = platform.clock.monotonicMs();
    const untilCheckMs = this.#promotions.size > 0 ? Math.max(PROMOTION_CHECK_MS, nowMs - checkedAtMs) : Infinity;
    this.#task.trigger(Math.min(this.#nextRoundMs - nowMs, untilCheckMs));
  }

  #updatePromotions(): void {
    const requested = new Map<Uuid, MirrorPromotion>();
    // The promotion of a link replaces those of its topics.
    const promoted = this.link.state === 'active' ? this.context.image().mirrorTopicsOf(this.link.id) : [this.link];
    for (const { state, promotion } of promoted)
      if (state === 'promoting' && promotion !== undefined) requested.set(promotion.id, promotion);
    for (const [id, promotion] of this.#promotions) {
      if (requested.has(id)) continue;
      promotion.close();
      this.#promotions.delete(id);
    }
    for (const [id, promotion] of requested)
      if (!this.#promotions.has(id))
        this.#promotions.set(id, new Promotion(this.context, this.link, promotion, this.rounds));
  }

  #round(): LocalRound {
    return { ...this.context, link: this.link, signal: this.#task.signal, trace: undefined, warn: () => undefined };
  }

  #withSource<T>(work: (round: Round) => Promise<Result<T>>): Promise<Result<T>> {
    return this.context.sourceClients.use(this.link, (client) => work({ ...this.#round(), client }));
  }
}
