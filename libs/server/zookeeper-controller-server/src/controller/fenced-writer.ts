import type { TraceContext, Tracer } from '@milena/platform';
import { callTo, type MultiRequest } from '@milena/zookeeper';
import { intoMultis, TOPICS_PATH, type WriteGroup } from '@milena/zookeeper-controller';
import type { NodeSession } from '../session/node-session';

/** The znode whose version counts the multis of all controllers. Kafka stores no data in it, and watches only its children. */
const COUNTER_PATH = TOPICS_PATH;
/** Position of the counter's update in a multi: after the check of the controller epoch, and before all writes. */
const COUNTER_STEP = 1;
/** Attempts per multi. A server closes the connection at every attempt if the multi exceeds its `jute.maxbuffer`. */
const ATTEMPTS_MAX = 10;

/**
 * Writes to ZooKeeper in one controller epoch, one multi at a time, so that no write follows a lost one. Every multi is
 * conditional on the znode version of /controller_epoch. A multi without a response is sent again; it increments a
 * counter on condition of its version, so ZooKeeper applies only one of its attempts. Any other failure ends the writer.
 */
export class FencedWriter {
  /** Resolves with the reason when the writer ends. */
  readonly over: Promise<string>;
  #isOver = false;
  /** The znode version of the counter; undefined before the first write. */
  #counter: number | undefined;
  #resolveOver: (reason: string) => void = () => undefined;

  constructor(
    private readonly tracer: Tracer,
    private readonly session: NodeSession,
    private readonly epochVersion: number,
  ) {
    this.over = new Promise((resolve) => (this.#resolveOver = resolve));
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Writes the groups in order. Returns false if the writer has ended. `causes` are the traces that the write belongs to. */
  async write(groups: Iterable<WriteGroup>, causes: readonly TraceContext[] = []): Promise<boolean> {
    const multis = intoMultis(groups, this.epochVersion);
    if (!multis.ok) this.end(multis.error.message);
    if (!multis.ok || multis.value.length === 0) return !this.#isOver;
    const [parent, ...links] = causes;
    const attributes = { 'milena.zookeeper.multis': multis.value.length };
    const span = parent && this.tracer.startSpan('write to ZooKeeper', { parent, links, attributes });
    for (const multi of multis.value) await this.#writeOne(multi);
    span?.end(this.#isOver ? 'controller leadership ended' : undefined);
    return !this.#isOver;
  }

  end(reason: string): void {
    this.#isOver = true;
    this.#resolveOver(reason);
  }

  async #writeOne({ steps }: MultiRequest): Promise<void> {
    const version = this.#counter ?? (await this.#readCounter());
    if (version === undefined) return;
    const increment = { operation: 'setData', path: COUNTER_PATH, data: undefined, version } as const;
    const multi: MultiRequest = { operation: 'multi', steps: steps.toSpliced(COUNTER_STEP, 0, increment) };
    for (let attempt = 1; !this.#isOver; attempt++) {
      const result = await this.session.request(callTo.transaction(multi));
      if (result.ok || (attempt > 1 && result.error === 'BadVersion' && result.step === COUNTER_STEP)) {
        // Znode versions have 32 bits.
        this.#counter = (version + 1) | 0;
        return;
      }
      if (result.error !== 'ConnectionLoss' || attempt === ATTEMPTS_MAX)
        this.end(`failed to write to ZooKeeper: ${result.error} at ${multi.steps[result.step ?? 0]?.path}`);
    }
  }

  /** The session has written the claim of this epoch, so it reads every write of earlier controllers. */
  async #readCounter(): Promise<number | undefined> {
    if (this.#isOver) return undefined;
    const found = await this.session.request(callTo.getData(COUNTER_PATH));
    if (found.ok) return found.value.stat.version;
    this.end(`failed to read from ZooKeeper: ${found.error} at ${COUNTER_PATH}`);
    return undefined;
  }
}
