import fc from 'fast-check';
import { PartialRequestTracker, type RequestSender } from './partial-request-tracker';

const KIB = 1024;
const SMALL = 64 * KIB;
const LIMITS = { unfinishedBytesMax: 1024 * KIB, frameStallTimeoutMs: 2_000 };

/** Sends one request as far as the memory limit allows. Its buffer doubles like that of a frame assembler. */
class Sender implements RequestSender {
  #sent = 0;
  #heldBytes = 0;
  #isPaused = false;

  constructor(
    private readonly unfinished: PartialRequestTracker<Sender>,
    readonly size: number,
  ) {}

  get isDone(): boolean {
    return this.#sent === this.size;
  }

  reconsider(): void {
    this.#isPaused = !this.unfinished.mayRead(this);
  }

  /** Returns whether any of the bytes were read. */
  send(bytes: number, nowMs = 0): boolean {
    if (this.#isPaused || this.isDone) return false;
    this.#sent = Math.min(this.size, this.#sent + bytes);
    while (this.#heldBytes < this.#sent) this.#heldBytes = Math.min(this.size, Math.max(SMALL, this.#heldBytes * 2));
    const partial = { heldBytes: this.#heldBytes, missingBytes: this.size - this.#sent };
    this.unfinished.update(this, this.isDone ? undefined : partial, nowMs);
    this.reconsider();
    return true;
  }
}

describe('partly received requests', () => {
  it('all complete if their senders keep sending, and never exceed the memory limit by much', () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 2_000 * KIB }), { minLength: 1, maxLength: 40 });
    const reads = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 1, max: 500 * KIB })), { maxLength: 200 });
    fc.assert(
      fc.property(sizes, reads, (requested, script) => {
        const unfinished = new PartialRequestTracker<Sender>(LIMITS);
        const senders = requested.map((size) => new Sender(unfinished, size));
        const heldMax = LIMITS.unfinishedBytesMax + 3 * Math.max(...requested) + senders.length * 2 * SMALL;
        for (const [index, bytes] of script) {
          senders[index % senders.length]!.send(bytes);
          expect(unfinished.heldBytes).toBeLessThanOrEqual(heldMax);
        }
        while (senders.some(({ isDone }) => !isDone)) {
          expect(senders.map((sender) => sender.send(100 * KIB))).toContain(true);
        }
        expect(unfinished.heldBytes).toBe(0);
      }),
    );
  });

  it('are always read if they are small, however much memory large ones hold', () => {
    const unfinished = new PartialRequestTracker<Sender>(LIMITS);
    const large = [1, 2, 3].map(() => new Sender(unfinished, 2_000 * KIB));
    for (const sender of large) while (sender.send(100 * KIB)) if (unfinished.heldBytes > 1_900 * KIB) break;
    const small = new Sender(unfinished, 60 * KIB);
    expect([small.send(30 * KIB), small.send(30 * KIB), small.isDone]).toEqual([true, true, true]);
  });

  it('are closed above the memory limit: longest stalled first, no more than needed, and never a paused one', () => {
    const unfinished = new PartialRequestTracker<Sender>(LIMITS);
    const [oldest, older, waiting] = [1, 2, 3].map(() => new Sender(unfinished, 3_000 * KIB));
    oldest!.send(500 * KIB, 0);
    older!.send(500 * KIB, 1);
    expect(unfinished.stalled(10_000)).toEqual([]);
    new Sender(unfinished, 300 * KIB).send(100 * KIB, 10_000);
    expect([waiting!.send(100 * KIB, 10_000), waiting!.send(100 * KIB, 10_000)]).toEqual([true, false]);
    expect(unfinished.stalled(60_000)).toEqual([oldest]);
    unfinished.update(oldest!, undefined, 60_000);
    expect(waiting!.send(100 * KIB, 60_000)).toBe(true);
  });
});
