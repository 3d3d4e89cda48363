import { INITIAL_MIRROR_PARTITION, type MirrorPartition } from '@milena/metadata';
import { invariant, maxOffset, minOffset, NO_EPOCH, offset } from '@milena/model';
import { ALL_EPOCHS_MIRRORED } from '../producer-state';
import type { DiskOperation, ReplicaEffect, ReplicaEvent, ReplicaFacts } from '../replica-events';
import { initialReplicaState, nextReplicaState } from '../replica-role';

/** The broker of a `ModelReplica`. */
export const SELF = 1;

/** A fault of the disk operation that `hits` selects. A `broken` disk fails the log, and a `full` one only the operation. */
export interface DiskFault {
  readonly how: 'broken' | 'full';
  readonly hits: (operation: DiskOperation) => boolean;
}

interface PartitionFields {
  readonly leader: number;
  readonly epoch: number;
  readonly isUnclean?: boolean;
  /** The offset to which a mirror truncates, and the epoch in which it does so. */
  readonly truncation?: { readonly leaderEpoch: number; readonly offset: number } | undefined;
  readonly missedEndOffset?: number | undefined;
}

/** Builds the event for a partition's new state. It has a mirror state if a mirror's field is given. */
export function partitionChanged({
  leader,
  epoch,
  isUnclean,
  truncation,
  missedEndOffset,
}: PartitionFields): ReplicaEvent {
  const leaderRecoveryState = isUnclean === true ? 'RECOVERING' : 'RECOVERED';
  const partition = {
    ...initialReplicaState(SELF).partition,
    leader,
    leaderEpoch: epoch,
    leaderRecoveryState,
  } as const;
  const mirror: MirrorPartition = {
    ...INITIAL_MIRROR_PARTITION,
    truncation: truncation && { leaderEpoch: truncation.leaderEpoch, offset: offset(truncation.offset) },
    missedEndOffset: offset(missedEndOffset ?? 0),
  };
  return {
    kind: 'partition-changed',
    partition,
    mirror: (truncation ?? missedEndOffset) === undefined ? undefined : mirror,
  };
}

/** Executes the effects of `nextReplicaState` on a model of a log, and throws at one that would be unsafe. */
export class ModelReplica {
  state = initialReplicaState(SELF);
  facts: ReplicaFacts = {
    allowsUncleanElection: false,
    topicFirstLocalEpoch: undefined,
    logFirstLocalEpoch: undefined,
    logEndOffset: offset(10),
    highWatermark: offset(8),
    hasMissingRecords: false,
    isTiered: false,
    remoteLog: undefined,
  };
  fault: DiskFault | undefined;
  /** The epoch of the `LeaderState`; undefined if there is none. */
  leadsIn: number | undefined;
  /** What the rest of the broker was last notified of. */
  announced = { role: this.state.role, leaderEpoch: NO_EPOCH };
  isRecovering = false;
  hasFailedDirectory = false;
  #assignedEpoch = NO_EPOCH;

  /** Handles an event and all that follows from it. Returns a line for each change of the role and each effect. */
  send(event: ReplicaEvent): readonly string[] {
    const lines: string[] = [];
    const queue = [event];
    for (const next of queue) {
      const { state, effects } = nextReplicaState(this.state, next, this.facts);
      if (state.role !== this.state.role) lines.push(`${this.state.role} -> ${state.role}`);
      this.state = state;
      invariant(
        effects.slice(0, -1).every(({ kind }) => kind !== 'run'),
        'a disk operation must be the last effect',
      );
      for (const effect of effects) {
        const results = this.#execute(effect);
        const hasFailed = results.some((result) => result.kind === 'operation-ended' && !result.isOk);
        lines.push(`  ${describe(effect)}${hasFailed ? ': fails' : ''}`);
        queue.push(...results);
      }
    }
    return lines;
  }

  /** Changes how the log relates to the remote log, if there is one. */
  changeRemoteLog(change: Partial<NonNullable<ReplicaFacts['remoteLog']>>): void {
    const { remoteLog } = this.facts;
    this.facts = { ...this.facts, remoteLog: remoteLog && { ...remoteLog, ...change } };
  }

  #execute(effect: ReplicaEffect): readonly ReplicaEvent[] {
    const { role, leader } = this.state;
    if (effect.kind === 'run') return this.#run(effect.operation);
    if (effect.kind === 'begin-leadership') this.#beginLeadership();
    if (effect.kind === 'end-leadership') this.leadsIn = undefined;
    if (effect.kind === 'announce-role') this.announced = { role, leaderEpoch: leader.leaderEpoch };
    if (effect.kind === 'recover-from-remote-log') this.isRecovering = true;
    if (effect.kind === 'stop-work') this.isRecovering = false;
    if (effect.kind === 'fail-directory') this.hasFailedDirectory = true;
    if (effect.kind === 'update-leader' || effect.kind === 'abort-mirrored-transactions')
      invariant(this.leadsIn === leader.leaderEpoch, `${effect.kind} needs the leader of the current epoch`);
    return [];
  }

  #beginLeadership(): void {
    const { leaderId, leaderEpoch } = this.state.leader;
    const { hasMissingRecords, remoteLog, topicFirstLocalEpoch, logFirstLocalEpoch } = this.facts;
    invariant(leaderId === SELF, 'only the elected replica may lead');
    invariant(!hasMissingRecords, 'a leader must have all its records');
    invariant(remoteLog?.isContinued !== false, 'a leader must continue the remote log');
    invariant(
      (topicFirstLocalEpoch ?? logFirstLocalEpoch) === logFirstLocalEpoch,
      'a leader must know its mirrored epochs',
    );
    const hasOwnEpochs = topicFirstLocalEpoch !== ALL_EPOCHS_MIRRORED;
    invariant(
      hasOwnEpochs === (this.#assignedEpoch === leaderEpoch),
      'every leader but a mirror must record its epoch',
    );
    this.leadsIn = leaderEpoch;
  }

  #run(operation: DiskOperation): readonly ReplicaEvent[] {
    if (this.fault?.hits(operation) !== true) {
      this.#apply(operation);
      return [{ kind: 'operation-ended', isOk: true }];
    }
    const ended = { kind: 'operation-ended', isOk: false } as const;
    return this.fault.how === 'broken' ? [{ kind: 'log-failed', error: new Error('EIO') }, ended] : [ended];
  }

  #apply(operation: DiskOperation): void {
    const { remoteLog, logEndOffset, highWatermark } = this.facts;
    const change = (changed: Partial<ReplicaFacts>): void => void (this.facts = { ...this.facts, ...changed });
    switch (operation.kind) {
      case 'mark-mirrored':
        return change({ logFirstLocalEpoch: operation.firstLocalEpoch });
      case 'drop-missing-records':
        invariant(this.facts.allowsUncleanElection, 'only an unclean election may lose records');
        invariant(
          this.state.partition.leaderRecoveryState === 'RECOVERING',
          'only an unclean election may lose records',
        );
        return change({ hasMissingRecords: false });
      case 'truncate':
      case 'restart-log': {
        invariant(this.leadsIn === undefined, 'a leader must not truncate its log');
        const end = operation.kind === 'truncate' ? minOffset(logEndOffset, operation.offset) : operation.offset;
        change({
          logEndOffset: end,
          highWatermark: operation.kind === 'truncate' ? minOffset(highWatermark, end) : end,
        });
        return this.changeRemoteLog(end < (remoteLog?.endOffset ?? 0) ? { isContinued: false } : {});
      }
      case 'apply-remote-log': {
        const isRaised = remoteLog?.isContinued === true && this.leadsIn === undefined;
        return change(isRaised ? { highWatermark: maxOffset(highWatermark, remoteLog.endOffset) } : {});
      }
      case 'assign-epoch':
        this.#assignedEpoch = this.state.leader.leaderEpoch;
        return;
      case 'append-markers':
        invariant(this.leadsIn !== undefined, 'only a leader may append markers');
        return this.changeRemoteLog({ hasLostMarkers: false });
    }
  }
}

function describe(effect: ReplicaEffect): string {
  if (effect.kind === 'adopt-metadata') return effect.isNewEpoch ? 'adopt-metadata of a new epoch' : effect.kind;
  if (effect.kind === 'end-leadership') return `end-leadership with ${effect.error}`;
  if (effect.kind !== 'run') return effect.kind;
  const { operation } = effect;
  if (operation.kind === 'mark-mirrored') {
    const { firstLocalEpoch } = operation;
    return `disk: mark-mirrored ${firstLocalEpoch === ALL_EPOCHS_MIRRORED ? 'all epochs' : `below epoch ${firstLocalEpoch}`}`;
  }
  return `disk: ${operation.kind}${'offset' in operation ? ` at ${operation.offset}` : ''}`;
}
