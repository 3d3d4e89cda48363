import type { MirrorLink } from '@milena/metadata';
import { followsSource, linkTopics, type SyncProblem } from '@milena/mirror';
import { success, type Failure, type Result } from '@milena/model';
import type { CoordinatorContext } from '../coordinator-context';
import { OffsetSync } from '../groups/offset-sync';
import { LinkReport, type StepName } from '../link-report';
import { describeSource, type SourceCluster } from '../source/describe-source';
import { checkTombstones } from './check-tombstones';
import { ConfigSync } from './config-sync';
import { KnownSourceEnds } from './known-source-ends';
import { LostTopics } from './lost-topics';
import { OPTIONAL_STEPS } from './optional-steps';
import { reportLateTopics } from './report-late-topics';
import type { LocalRound, Round, Warning } from './round';
import { syncTopics } from './sync-topics';

const SYNC_STEPS: readonly StepName[] = [
  'source',
  'topics',
  'lost-topics',
  'configs',
  'end-offsets',
  'groups',
  'tombstones',
];

/** The steps whose lasting failure stalls a promotion. The preflight check repeats the optional steps itself. */
const PROMOTION_STEPS: ReadonlySet<string> = new Set<StepName>(['topics', 'configs', 'groups']);

/** Whether a link creates topics, and syncs configs and group offsets. */
export function isSyncing({ state }: MirrorLink): boolean {
  return state === 'active' || state === 'promoting';
}

/** Runs the rounds of one link, and holds what their steps remember. */
export class LinkRounds {
  readonly report: LinkReport;
  readonly configs = new ConfigSync();
  readonly offsets = new OffsetSync();
  readonly sourceEnds = new KnownSourceEnds();
  /** When the last round without an error began, in milliseconds since 1970; -1 if there was none. */
  lastSuccessMs = -1;
  readonly #lostTopics = new LostTopics();
  #hasSynced = false;

  constructor({ platform }: CoordinatorContext, name: string) {
    this.report = new LinkReport(platform, name);
  }

  /** What the last round could not sync, without the errors that began after `failingSinceMs`; undefined if unknown. */
  syncProblems(failingSinceMs: number): readonly SyncProblem[] | undefined {
    if (!this.#hasSynced) return undefined;
    const { errors, warnings } = this.report;
    const lasting = errors.filter(({ step, sinceMs }) => PROMOTION_STEPS.has(step) && sinceMs <= failingSinceMs);
    return [...lasting.map(({ message }) => ({ message, blocksPromotion: true })), ...warnings];
  }

  /** Runs one round. Resolves to the reason if the source did not respond. */
  async run(round: LocalRound): Promise<Result<void>> {
    const { link } = round;
    const beganMs = Math.floor(round.platform.clock.wallMs());
    const optional = OPTIONAL_STEPS.filter(({ isEnabled }) => isEnabled(link)).map(({ name }) => name);
    this.report.retain(isSyncing(link) ? [...SYNC_STEPS, ...optional] : ['end-offsets', 'tombstones', 'late-topics']);
    const [reached] = await Promise.all([
      round.sourceClients.use(link, (client) => this.#readSource({ ...round, client })),
      this.#step(round, 'tombstones', (step) => checkTombstones(step, linkTopics(step.image(), link.id))),
    ]);
    this.#hasSynced = isSyncing(link) && reached.ok;
    if (!reached.ok) {
      // The other steps have not run, so their errors are old. Their warnings are the best that is known.
      this.report.clearErrorsExcept('source');
      this.#record(round, 'source', reached.error, []);
    } else if (isSyncing(link) && isCurrent(round) && this.report.errors.length === 0) this.lastSuccessMs = beganMs;
    return reached;
  }

  async #readSource(round: Round): Promise<Result<void>> {
    const { link, image, client } = round;
    const source = await describeSource(client);
    if (!source.ok) return source;
    this.#record(round, 'source', undefined, []);
    await Promise.all([
      this.#step(round, 'end-offsets', (step) =>
        this.sourceEnds.update(step, source.value, linkTopics(image(), link.id)),
      ),
      this.#followTopics(round, source.value),
    ]);
    // The old metadata of one broker may be the cause.
    const { errors, warnings } = this.report;
    if (errors.length > 0 || warnings.some(({ kind }) => kind === 'topic-skipped')) client.pool.rotate();
    return success(undefined);
  }

  async #followTopics(round: Round, source: SourceCluster): Promise<void> {
    if (isSyncing(round.link)) await this.#sync(round, source);
    // A paused link reads only the end offsets, for its lag.
    else if (round.link.state !== 'paused')
      await this.#step(round, 'late-topics', (step) => reportLateTopics(step, source));
  }

  /** The steps run side by side, so that one which waits for a hung broker does not hold up the others. */
  async #sync(round: Round, source: SourceCluster): Promise<void> {
    const { link, image } = round;
    const following = () => linkTopics(image(), link.id).filter(followsSource);
    const topics = following();
    const syncTopicsAndConfigs = async (): Promise<void> => {
      await this.#step(round, 'topics', (step) => syncTopics(step, source, topics));
      await this.#step(round, 'configs', (step) => this.configs.syncSome(step, source, following()));
    };
    await Promise.all([
      syncTopicsAndConfigs(),
      this.#step(round, 'lost-topics', (step) => this.#lostTopics.check(step, source, topics)),
      this.#step(round, 'groups', (step) => this.offsets.sync(step, source, topics, false)),
      ...OPTIONAL_STEPS.filter(({ isEnabled }) => isEnabled(link)).map(({ name, run }) => this.#step(round, name, run)),
    ]);
  }

  async #step<Step extends LocalRound>(
    round: Step,
    name: StepName,
    run: (step: Step) => Promise<Result<void>>,
  ): Promise<void> {
    const warnings: Warning[] = [];
    const result = await run({ ...round, warn: (warning: Warning) => warnings.push(warning) });
    this.#record(round, name, result.ok ? undefined : result.error, warnings);
  }

  #record(round: LocalRound, name: StepName, error: Failure | undefined, warnings: readonly Warning[]): void {
    // A change of the link fails the requests in flight. The source of a final link is expected to disappear.
    if (isCurrent(round)) this.report.record(name, isSyncing(round.link) ? error : undefined, warnings);
  }
}

function isCurrent({ link, image, signal }: LocalRound): boolean {
  return !signal.aborted && image().mirrorLink(link.id)?.version === link.version;
}
