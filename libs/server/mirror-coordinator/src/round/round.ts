import type { KafkaClient } from '@milena/kafka-client';
import type { MirrorLink } from '@milena/metadata';
import type { SyncProblem } from '@milena/mirror';
import type { Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { CoordinatorContext } from '../coordinator-context';

/** Something that a link does not mirror, or that puts data at risk. The `MirrorWarning` message explains the fields. */
export interface Warning extends SyncProblem {
  readonly kind:
    | 'topic-conflict'
    | 'topic-skipped'
    | 'config-skipped'
    | 'group-skipped'
    | 'tombstones-at-risk'
    | 'source-written'
    | 'acl-skipped'
    | 'quota-skipped'
    | 'schema-skipped';
  readonly groupId?: string;
  readonly offsetCount?: number;
}

/** What a step works with, if it does not contact the source. */
export interface LocalRound extends CoordinatorContext {
  /** The link as it was when the round began. */
  readonly link: MirrorLink;
  /** Aborts when this broker no longer coordinates the link. A step then writes nothing more. */
  readonly signal: AbortSignal;
  /** Set if the step is a part of a promotion. */
  readonly trace: TraceContext | undefined;
  /** Reports a warning, which is shown until the step runs again. */
  warn(warning: Warning): void;
}

/** What one step of a round works with. */
export interface Round extends LocalRound {
  /** The client of the source cluster. Every request has a timeout. */
  readonly client: KafkaClient;
}

/**
 * A step that copies something that a link mirrors on request. It runs in every round of a link that is active or
 * promoting, beside the other steps and never twice at once. The promotion of a whole link runs it once more, and
 * completes only if it succeeds. Two brokers may run it at once.
 */
export interface OptionalStep {
  readonly name: 'acls' | 'quotas' | 'schemas';
  readonly isEnabled: (link: MirrorLink) => boolean;
  /** The message of a failure is shown to the administrator. */
  readonly run: (round: Round) => Promise<Result<void>>;
}
