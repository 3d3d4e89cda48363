import fc from 'fast-check';
import { RequestPipeline, type Turn } from './request-pipeline';

const tick = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * The kinds of test request, each identified by its number. `append` writes, calls `passOn` and responds later. `look`
 * waits for earlier responses, then returns what has been written and responded to. `fail` rejects.
 */
type Kind = 'append' | 'look' | 'fail';
interface Request {
  readonly kind: Kind;
  readonly id: number;
}

const requests = fc.array(
  fc.oneof({ weight: 6, arbitrary: fc.constant('append' as Kind) }, fc.constantFrom<Kind>('look', 'look', 'fail')),
  { minLength: 1, maxLength: 30 },
);

class PipelineFixture {
  readonly written: number[] = [];
  readonly responses: string[] = [];
  readonly released: number[] = [];
  readonly #late: (() => void)[] = [];
  readonly pipeline: RequestPipeline<Request, string>;
  rejected: unknown;

  constructor(capacity: number) {
    this.pipeline = new RequestPipeline<Request, string>({
      capacity,
      handle: (request, turn) => this.#handle(request, turn),
      onReleased: ({ id }) => void this.released.push(id),
      onResponse: (response) => void this.responses.push(response),
      onRejected: (error) => (this.rejected = error),
    });
  }

  async #handle({ kind, id }: Request, turn: Turn): Promise<string> {
    if (kind === 'fail') throw new Error(`${id}`);
    if (kind === 'look') {
      await turn.comes();
      return `${id} saw ${this.written.length} written, ${this.responses.length} responded`;
    }
    this.written.push(id);
    const responded = new Promise<void>((resolve) => this.#late.push(resolve));
    turn.passOn();
    await responded;
    return `${id} appended`;
  }

  /** Completes one of the pending appends. */
  settle(which: number): void {
    this.#late.splice(which % Math.max(1, this.#late.length), 1)[0]?.();
  }

  get waits(): boolean {
    return this.#late.length > 0;
  }
}

/** The reference result: the outcome if each request starts only after the previous response. */
function oneByOne(kinds: readonly Kind[]): Pick<PipelineFixture, 'written' | 'responses'> {
  const written: number[] = [];
  const responses: string[] = [];
  for (const [id, kind] of kinds.entries()) {
    if (kind === 'fail') break;
    if (kind === 'append') written.push(id);
    responses.push(
      kind === 'append' ? `${id} appended` : `${id} saw ${written.length} written, ${responses.length} responded`,
    );
  }
  return { written, responses };
}

/** Offers requests as capacity allows, and completes appends in the given order until nothing is left to do. */
async function play(fixture: PipelineFixture, kinds: readonly Kind[], order: readonly number[]): Promise<void> {
  let next = 0;
  for (let round = 0, idle = 0; idle < 3; round++) {
    for (; next < kinds.length && !fixture.pipeline.isFull; next++) {
      expect(fixture.pipeline.offer({ kind: kinds[next]!, id: next })).toBe(true);
    }
    idle = fixture.waits ? 0 : idle + 1;
    fixture.settle(order[round % order.length] ?? 0);
    await tick();
  }
}

describe('a request pipeline', () => {
  const order = fc.array(fc.nat(20), { minLength: 1, maxLength: 20 });
  const capacity = fc.integer({ min: 1, max: 8 });

  it('gives the same results as sequential execution, however requests overlap and settle', async () => {
    await fc.assert(
      fc.asyncProperty(requests, order, capacity, async (kinds, settling, available) => {
        const fixture = new PipelineFixture(available);
        await play(fixture, kinds, settling);
        expect({ written: fixture.written, responses: fixture.responses }).toEqual(oneByOne(kinds));
        const failing = kinds.indexOf('fail');
        expect(fixture.rejected).toEqual(failing < 0 ? undefined : new Error(`${failing}`));
        expect(new Set(fixture.released).size).toBe(fixture.released.length);
        expect(fixture.pipeline.size).toBe(0);
      }),
      { seed: 15, numRuns: 500 },
    );
  });

  it('overlaps appends, and starts any other request only after all earlier responses', async () => {
    const fixture = new PipelineFixture(10);
    for (const [id, kind] of (['append', 'append', 'look', 'append'] as const).entries()) {
      fixture.pipeline.offer({ kind, id });
    }
    await tick();
    expect(fixture.written).toEqual([0, 1]);
    fixture.settle(1);
    await tick();
    expect(fixture.responses).toEqual([]);
    fixture.settle(0);
    await tick();
    expect(fixture.responses).toEqual(['0 appended', '1 appended', '2 saw 2 written, 2 responded']);
    expect(fixture.written).toEqual([0, 1, 3]);
  });

  it('starts no request after the client disconnects, and releases each request when its handler settles', async () => {
    const fixture = new PipelineFixture(10);
    for (const [id, kind] of (['append', 'append', 'look', 'append'] as const).entries()) {
      fixture.pipeline.offer({ kind, id });
    }
    fixture.pipeline.close();
    await tick();
    expect([...fixture.released].sort()).toEqual([2, 3]);
    for (let late = 0; late < 2; late++) fixture.settle(0);
    await tick();
    expect({ written: fixture.written, responses: fixture.responses }).toEqual({ written: [0, 1], responses: [] });
    expect([...fixture.released].sort()).toEqual([0, 1, 2, 3]);
  });
});
