import { Deadline } from '../../deadlines';
import type { GroupContext } from '../../group-context';
import type { TopicsView } from '../../topics-view';
import type { ConsumerHeartbeatRequest, MayDescribe } from '../consumer-heartbeat';
import type { GroupEdit } from '../group-edit';
import { PatternLookup } from './pattern-lookup';
import { needsLookup, resolvePatterns, subscribedPatterns } from './resolve-patterns';

/** A queued pattern lookup. */
interface Waiting {
  /** No newer than the ACLs in `patterns`, so that a later change of ACLs causes another lookup. */
  readonly topics: TopicsView;
  readonly patterns: Map<string, MayDescribe | undefined>;
}

/** The queue of pattern lookups. Runs one group at a time, in steps, so that requests are served in between. */
export class PatternLookups {
  readonly #waiting = new Map<string, Waiting>();
  readonly #step = new Deadline(() => this.#runStep());
  #lookup: PatternLookup | undefined;

  constructor(
    private readonly context: GroupContext,
    private readonly edit: (groupId: string) => GroupEdit | undefined,
  ) {}

  /**
   * Queues a lookup of the member's pattern if its result is missing or out of date. As in Kafka, the ACLs of the member that
   * sent the heartbeat filter the result; unlike in Kafka, they do not filter the other patterns of the group.
   */
  beginIfNeeded(edit: GroupEdit, { memberId, mayDescribe }: ConsumerHeartbeatRequest): void {
    const { groupId, group, around } = edit;
    const pattern = group.members.get(memberId)?.topicPattern ?? '';
    if (pattern === '' || this.#lookup?.groupId === groupId || !needsLookup(edit, pattern)) return;
    const waiting: Waiting = this.#waiting.get(groupId) ?? { topics: around.topics, patterns: new Map() };
    // Members that keep changing their patterns must not grow the queue.
    const subscribed = subscribedPatterns(group);
    for (const each of waiting.patterns.keys()) if (!subscribed.has(each)) waiting.patterns.delete(each);
    waiting.patterns.set(pattern, mayDescribe);
    this.#waiting.set(groupId, waiting);
    this.#continueSoon();
  }

  #continueSoon(): void {
    if (!this.#step.isSet) this.context.deadlines.set(this.#step, this.context.now().monotonicMs);
  }

  #runStep(): void {
    this.#lookup ??= this.#next();
    if (this.#lookup === undefined) return;
    if (this.#lookup.step()) {
      const lookup = this.#lookup;
      this.#lookup = undefined;
      this.#finish(lookup);
    }
    if (this.#lookup !== undefined || this.#waiting.size > 0) this.#continueSoon();
  }

  #next(): PatternLookup | undefined {
    for (const [groupId, { patterns, topics }] of this.#waiting) {
      this.#waiting.delete(groupId);
      if (this.edit(groupId) !== undefined) return new PatternLookup(groupId, patterns, topics);
    }
    return undefined;
  }

  #finish(lookup: PatternLookup): void {
    // Members may have been fenced in this step. Flush, so that the image includes those records.
    this.context.outbox.flush();
    const edit = this.edit(lookup.groupId);
    if (edit === undefined) return;
    resolvePatterns(edit, lookup);
    const { groupId } = lookup;
    this.context.outbox.write({
      operation: 'patterns looked up',
      records: edit.records,
      // On failure, the next heartbeat triggers another lookup.
      settled: (error) => {
        if (error !== undefined)
          this.context.logger.warn(
            'failed to persist resolved regular expressions; the next heartbeat resolves them again',
            { groupId, error },
          );
      },
    });
  }
}
