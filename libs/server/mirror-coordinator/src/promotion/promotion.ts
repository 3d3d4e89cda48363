import { completeMirrorPromotionRpc } from '@milena/cluster-protocol';
import { isReadOnlyMirror, type MirrorLink, type MirrorPromotion } from '@milena/metadata';
import { compileLeftOut, linkTopics, type LinkTopic, type PromotionObstacle } from '@milena/mirror';
import type { Result } from '@milena/model';
import type { CoordinatorContext } from '../coordinator-context';
import type { OffsetSync } from '../groups/offset-sync';
import { changeMirrors } from '../round/change-mirrors';
import type { ConfigSync } from '../round/config-sync';
import { OPTIONAL_STEPS } from '../round/optional-steps';
import type { Round } from '../round/round';
import { syncTopics } from '../round/sync-topics';
import { describeSource, sourceTopicOf } from '../source/describe-source';
import { PromotionTrace } from './promotion-trace';
import { PromotionWatch, type Readiness } from './promotion-watch';

/** The last steps read all configs and groups, so they are repeated less often than the check of the end offsets. */
const RETRY_MS = 2_000;

/** The steps of a link's rounds that have state. */
interface Syncs {
  readonly configs: ConfigSync;
  readonly offsets: OffsetSync;
}

/** Completes one promotion, for all its topics together. */
export class Promotion {
  obstacle: PromotionObstacle = { waitingFor: 'sync', message: 'The coordinator has not checked the source yet.' };
  readonly #watch: PromotionWatch;
  readonly #trace: PromotionTrace;
  #retryAtMs = -Infinity;

  constructor(
    private readonly context: CoordinatorContext,
    private readonly link: Pick<MirrorLink, 'id' | 'name'>,
    private readonly requested: MirrorPromotion,
    private readonly syncs: Syncs,
  ) {
    this.#watch = new PromotionWatch(requested.idleMs);
    this.#trace = new PromotionTrace(context.platform.tracer, link.name, requested);
  }

  /** Checks the topics once, and makes them writable if they are ready. */
  async advance(round: Round): Promise<void> {
    const { clock } = round.platform;
    if (clock.monotonicMs() < this.#retryAtMs) return;
    const checked = await this.#check(round);
    if ('waitingFor' in checked) return this.waitFor(checked);
    const obstacle = await this.#finish(round, checked);
    if (obstacle !== undefined) this.waitFor(obstacle);
    this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
  }

  waitFor(obstacle: PromotionObstacle): void {
    this.obstacle = obstacle;
    this.#trace.wait(obstacle);
  }

  /** Ends the trace, when the promotion is complete or cancelled, or has moved to another coordinator. */
  close(): void {
    const { id, requestedAtMs } = this.requested;
    const { logger, clock } = this.context.platform;
    const image = this.context.image();
    const topics = image.mirrorTopicsOf(this.link.id).filter(({ promotion }) => promotion?.id === id);
    const link = image.mirrorLink(this.link.id);
    const states = [...topics, ...(link?.promotion?.id === id ? [link] : [])].map(({ state }) => state);
    const error = states.includes('promoting')
      ? 'NOT_COORDINATOR'
      : states.includes('promoted')
        ? undefined
        : 'cancelled';
    this.#trace.end(topics.length, error);
    if (error !== undefined) return;
    const fields = { link: this.link.name, topicCount: topics.length, durationMs: clock.wallMs() - requestedAtMs };
    logger.info('mirror topics promoted', fields);
  }

  /** The topics of the link. Its promotion as a whole does not wait for those that have been excluded. */
  #linkTopics(round: Round): readonly LinkTopic[] {
    const topics = linkTopics(round.image(), this.link.id);
    if (!this.#isOfLink(round)) return topics;
    const isLeftOut = compileLeftOut(round.link.settings, round.config.server.string('schema.registry.topic'));
    return topics.filter(({ name }) => !isLeftOut(name));
  }

  #topics(round: Round): readonly LinkTopic[] {
    return this.#linkTopics(round).filter(
      ({ mirror }) => mirror.state === 'promoting' && mirror.promotion?.id === this.requested.id,
    );
  }

  #isOfLink({ link }: Round): boolean {
    return link.promotion?.id === this.requested.id;
  }

  async #check(round: Round): Promise<Readiness | PromotionObstacle> {
    const others = this.#isOfLink(round) ? this.#linkTopics(round) : [];
    const other = others.find(
      ({ mirror }) =>
        isReadOnlyMirror(mirror) && (mirror.state === 'failed' || mirror.promotion?.id !== this.requested.id),
    );
    if (other === undefined) return this.#watch.check(round, this.#topics(round));
    const { name, mirror } = other;
    if (mirror.state !== 'failed')
      return { waitingFor: 'controller', message: `Topic '${name}' has not joined the promotion yet.` };
    return {
      waitingFor: 'sync',
      message: `Topic '${name}' has failed: ${mirror.failure}. Fail it over, or delete it.`,
    };
  }

  /** Syncs everything once more, and completes the promotion if the source has stayed idle meanwhile. */
  async #finish(round: Round, before: Readiness): Promise<PromotionObstacle | undefined> {
    const { configs, offsets } = this.syncs;
    const source = await describeSource(round.client);
    if (!source.ok) return { waitingFor: 'sync', message: `Cannot reach the source: ${source.error.message}` };
    const topics = this.#topics(round);
    // The steps leave out a topic that the source does not show, and a broker with old metadata may have responded.
    const hidden = topics.map((topic) => sourceTopicOf(source.value, topic)).find(({ ok }) => !ok);
    if (hidden?.ok === false) return { waitingFor: 'sync', message: hidden.error.message };
    const steps: (readonly [string, PromotionObstacle['waitingFor'], (round: Round) => Promise<Result<unknown>>])[] =
      [];
    if (this.#isOfLink(round)) {
      steps.push(['topics', 'sync', (step) => syncTopics(step, source.value, topics)]);
      for (const { name, isEnabled, run } of OPTIONAL_STEPS) if (isEnabled(round.link)) steps.push([name, 'sync', run]);
    }
    steps.push(['configs', 'sync', (step) => configs.syncAll(step, topics)]);
    steps.push(['group offsets', 'group-offsets', (step) => offsets.sync(step, source.value, topics, true)]);
    for (const [name, waitingFor, run] of steps) {
      this.obstacle = { waitingFor, message: `The coordinator syncs the ${name} for the last time.` };
      let blocker: string | undefined;
      const result = await run({
        ...round,
        trace: this.#trace.step(`sync ${name}`),
        warn: ({ message, blocksPromotion }) => void (blocksPromotion === true && (blocker ??= message)),
      });
      const message = result.ok ? blocker : result.error.message;
      if (message !== undefined) return { waitingFor, message };
    }
    this.#trace.step('check end offsets');
    // The broker that has described the source so far may be isolated, and not know of new partitions.
    round.client.pool.rotate();
    const after = await this.#check(round);
    if ('waitingFor' in after) return after;
    if (after.changeCount !== before.changeCount)
      return { waitingFor: 'source-idle', message: 'The source has changed while the group offsets were synced.' };
    if (round.image().mirrorLink(this.link.id)?.version !== round.link.version)
      return { waitingFor: 'sync', message: 'The link has changed while the group offsets were synced.' };
    this.obstacle = { waitingFor: 'controller', message: 'The controller makes the topics writable.' };
    const request = { linkId: this.link.id, promotionId: this.requested.id, cutovers: after.cutovers };
    const last = { ...round, trace: this.#trace.step('make writable') };
    const completed = await changeMirrors(last, completeMirrorPromotionRpc, request);
    return completed.ok ? undefined : { waitingFor: 'controller', message: completed.error.message };
  }
}
