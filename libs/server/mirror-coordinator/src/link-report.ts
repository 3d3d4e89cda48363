import type { Plain } from '@milena/cluster-protocol';
import type { ErrorName, Failure } from '@milena/model';
import type { Platform } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_mirror_coordinator';
import type { OptionalStep, Warning } from './round/round';

const WARNINGS_PER_KIND_MAX = 100;
/** A message may quote the source cluster. */
const MESSAGE_CHARACTERS_MAX = 1_000;

/** A step of a round. */
export type StepName =
  | 'source'
  | 'topics'
  | 'lost-topics'
  | 'late-topics'
  | 'configs'
  | 'end-offsets'
  | 'groups'
  | 'tombstones'
  | OptionalStep['name'];

const CAUSES: Partial<Record<ErrorName, string>> = {
  BROKER_NOT_AVAILABLE: 'unreachable',
  NETWORK_EXCEPTION: 'unreachable',
  REQUEST_TIMED_OUT: 'unreachable',
  SASL_AUTHENTICATION_FAILED: 'authentication',
  UNSUPPORTED_SASL_MECHANISM: 'authentication',
  ILLEGAL_SASL_STATE: 'authentication',
  CLUSTER_AUTHORIZATION_FAILED: 'authorization',
  GROUP_AUTHORIZATION_FAILED: 'authorization',
  TOPIC_AUTHORIZATION_FAILED: 'authorization',
  INCONSISTENT_CLUSTER_ID: 'other-cluster',
};

/** The errors and warnings of the last run of each step of one link. */
export class LinkReport {
  readonly #errors = new Map<StepName, Plain<Rpc.MirrorStepError>>();
  readonly #warnings = new Map<StepName, readonly Warning[]>();

  constructor(
    private readonly platform: Platform,
    private readonly link: string,
  ) {
    this.#errorCounter('source').add(0);
  }

  get errors(): readonly Plain<Rpc.MirrorStepError>[] {
    return [...this.#errors.values()];
  }

  get warnings(): readonly Warning[] {
    return [...this.#warnings.values()].flat();
  }

  /** Replaces the outcome of a step. The log has a line when a step begins to fail, and when it recovers. */
  record(step: StepName, error: Failure | undefined, warnings: readonly Warning[]): void {
    const { link } = this;
    const { logger, clock } = this.platform;
    this.#warnings.set(step, warnings);
    const earlier = this.#errors.get(step);
    if (error === undefined) {
      if (this.#errors.delete(step)) logger.info('mirror link step recovered', { link, step });
      return;
    }
    const message = clipMessage(error.message);
    const cause = CAUSES[error.code] ?? 'other';
    this.#errors.set(step, { step, message, cause, sinceMs: earlier?.sinceMs ?? Math.floor(clock.wallMs()) });
    this.#errorCounter(step).add(1);
    if (earlier?.cause !== cause) logger.warn('failed to sync mirror link', { link, step, error: message });
  }

  clearErrorsExcept(step: StepName): void {
    for (const other of this.#errors.keys()) if (other !== step) this.#errors.delete(other);
  }

  /** Forgets the outcomes of the steps that no longer run. */
  retain(steps: readonly StepName[]): void {
    for (const step of this.#warnings.keys()) {
      if (steps.includes(step)) continue;
      this.#warnings.delete(step);
      this.#errors.delete(step);
    }
  }

  /** Returns the warnings for a response: a limited number of each kind. */
  describeWarnings(): Pick<Plain<Rpc.MirrorLinkStatus>, 'warnings' | 'omittedWarningCount'> {
    const all = this.warnings;
    const counts = new Map<string, number>();
    const shown = all.filter(({ kind }) => {
      const count = counts.get(kind) ?? 0;
      counts.set(kind, count + 1);
      return count < WARNINGS_PER_KIND_MAX;
    });
    return { warnings: shown.map(warningOnWire), omittedWarningCount: all.length - shown.length };
  }

  #errorCounter(step: StepName) {
    const help = "Steps of a mirror link's rounds that failed.";
    return this.platform.meter.counter('milena_mirror_sync_errors_total', help, { link: this.link, step });
  }
}

export function warningOnWire({
  kind,
  message,
  topic = '',
  groupId = '',
  offsetCount = 0,
}: Warning): Plain<Rpc.MirrorWarning> {
  return { kind, message: clipMessage(message), topic, groupId, offsetCount };
}

export function clipMessage(message: string): string {
  return message.slice(0, MESSAGE_CHARACTERS_MAX);
}
