// Planted bugs in `raft` and `raft-driver`. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const RAFT_BUGS: PatchedBug[] = [
  {
    bug: '1 vote response sent before it is durable',
    profile: 'quorum',
    randomRunsFrom: 0,
    spec: 'effect-queue.spec.ts',
    patches: [
      {
        file: 'effect-queue.ts',
        find: 'waiting.push(effects);',
        insert: `
          carryOut({
            ...effects, flush: undefined, installSnapshot: undefined, leadership: undefined, highWatermark: undefined,
            stopped: false,
          });
          effects = { ...effects, requests: [], responses: [] };`,
      },
      {
        file: 'test-node.ts',
        find: 'this.isPersisting = true;',
        insert: `
          this.carryOut(effects);
          Object.assign(effects, { requests: [], responses: [] } satisfies Partial<typeof effects>);`,
      },
    ],
  },
  {
    bug: '2 vote granted to a stale log',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [{ file: 'vote-requests.ts', find: 'rank(context, request) >= 0', replace: 'true' }],
  },
  {
    // Raft section 5.4.2, figure 8.
    bug: '3 older epoch committed by counting',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [{ file: 'fetch-requests.ts', find: 'committed <= leader.epochStartOffset', replace: 'false' }],
  },
  {
    bug: '4 leader counts itself before its own sync',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [
      { file: 'fetch-requests.ts', find: 'context.durable.offset', replace: 'context.log.endOffset()' },
      {
        file: 'leadership.ts',
        after: 'records }));',
        find: 'context.scheduleFlush();',
        insert: 'maybeAdvanceHighWatermark(context, leader);',
        imports: "import { maybeAdvanceHighWatermark } from './fetch-requests';",
      },
      {
        file: 'leadership.ts',
        after: 'context.scheduleFlush();',
        find: 'completeDelayedFetches(context, role);',
        insert: 'maybeAdvanceHighWatermark(context, role);',
      },
    ],
  },
  {
    bug: 'follower acknowledges before its sync',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [{ file: 'fetching.ts', find: 'durable.offset >= log.endOffset()', replace: 'true' }],
  },
  {
    bug: 'vote not persisted',
    profile: 'quorum',
    patches: [
      { file: 'raft-context.ts', after: 'requestPersist(', find: 'state', replace: '{ ...state, votedId: NO_NODE }' },
    ],
  },
  {
    bug: 'two votes in one epoch',
    profile: 'quorum',
    patches: [{ file: 'vote-requests.ts', find: 'votedFor !== undefined', replace: 'false' }],
  },
  {
    bug: 'epoch not bumped after resigning',
    profile: 'quorum',
    patches: [{ file: 'resigning.ts', find: 'role.epoch + 1', replace: 'role.epoch' }],
  },
  {
    bug: 'no check-quorum',
    profile: 'quorum',
    patches: [
      {
        file: 'leadership.ts',
        find: '1.5 * context.settings.fetchTimeoutMs',
        replace: 'Infinity',
      },
    ],
  },
  {
    bug: 'leader deaf to newer epochs',
    profile: 'quorum',
    patches: [
      {
        file: 'raft-context.ts',
        find: 'if (epoch === quorum.epoch)',
        insert: "if (quorum.role.name === 'leader') return true;",
      },
    ],
  },
  {
    // Elections have no jitter and no candidate yields to another, so a split vote repeats.
    bug: 'no jitter',
    profile: 'quorum',
    patches: [
      { file: 'raft-context.ts', after: 'new ElectionTiming(', find: 'options.random', replace: '{ below: () => 0 }' },
      { file: 'vote-requests.ts', find: '!context.history.latest.includes(candidate)', replace: 'true' },
    ],
  },
  {
    bug: 'reads without a majority',
    profile: 'quorum',
    // Needs a deposed leader that gets a read request while its successor commits.
    randomRunsFrom: 100,
    patches: [{ file: 'read-index.ts', find: 'confirmedRound(context, leader)', replace: 'Infinity' }],
  },
  {
    bug: 'log cleaned beyond its snapshot',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [
      {
        file: 'snapshot-manager.ts',
        find: 'if (removed > 0)',
        insert: `
          const { highWatermark } = this.#options.raft;
          if (highWatermark !== undefined) log.deleteRecordsBefore(highWatermark);`,
      },
      {
        file: 'test-node.ts',
        after: 'cleanTo(',
        find: 'newest',
        replace: '{ offset: this.raft?.highWatermark ?? newest.offset, epoch: 0 }',
      },
    ],
  },
  {
    bug: 'rotten batches believed',
    profile: 'quorum',
    patches: [{ file: 'metadata-raft-log.ts', find: '!isValid(log, from, read.value.records)', replace: 'false' }],
  },
  {
    // The flushed offset of the log that a snapshot replaced still counts for the new log.
    bug: 'durable end retained over a snapshot',
    profile: 'quorum',
    spec: 'snapshot-fetching.spec.ts',
    patches: [{ file: 'snapshot-install.ts', find: 'context.durable.restartAt(id.offset)', replace: 'undefined' }],
  },
  {
    bug: 'voter change applied on commit',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [
      {
        file: 'raft-context.ts',
        find: 'this.durable = new',
        insert: `
          Object.defineProperty(this.history, 'latest' satisfies keyof typeof this.history, {
            get: () => this.history.writtenBefore(this.highWatermark ?? (0 as Offset)) ?? options.bootstrap.voters,
          });`,
      },
    ],
  },
  {
    bug: 'voter changes overlap',
    profile: 'quorum',
    randomRunsFrom: 0,
    patches: [
      {
        file: 'voters/voter-changes.ts',
        find: 'if (quorum.role.change !== undefined)',
        insert: 'return validateByType(context, request);',
      },
    ],
  },
  {
    bug: 'removed leader counts itself',
    profile: 'quorum',
    // Needs a leader that removes itself while the majority depends on it.
    randomRunsFrom: 60,
    patches: [
      {
        file: 'fetch-requests.ts',
        find: 'const committed =',
        insert: 'if (!context.quorum.isVoter) ends.push(ownEnd);',
      },
    ],
  },
  {
    // No profile: the simulation reaches this state too rarely.
    bug: 'epoch of a fetch at the log start offset unchecked',
    randomRunsFrom: 0,
    patches: [
      {
        file: 'fetch-decision.ts',
        find: 'const latest = log.latestSnapshot();',
        insert: "if (fetchOffset > 0 && fetchOffset === log.startOffset()) return { type: 'records' };",
      },
    ],
  },
  {
    // No profile: in the simulation, two snapshots with the same id differ only in the timestamps of their batches.
    bug: 'snapshot download resumed from another leader',
    // Needs a leader that dies during a download, and a successor that has a snapshot with the same id.
    randomRunsFrom: 174,
    patches: [
      {
        file: 'snapshot-fetching.ts',
        find: 'const stays =',
        insert: `
          const { leaderId = snapshotFetch.leaderId, epoch } = quorum;
          context.snapshotFetch = { ...snapshotFetch, leaderId, epoch };
          return;`,
      },
    ],
  },
];
