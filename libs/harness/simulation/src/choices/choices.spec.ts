import { createVirtualTime } from '@milena/platform/testing';
import { Choices } from './choices';
import type { Script } from './script';

interface Deed {
  readonly do: 'crash' | 'create';
  readonly what: number;
}

/** Runs an actor for a second and returns its actions with their times. */
async function act(script?: Script) {
  const time = createVirtualTime();
  const choices = new Choices(time, script);
  const stream = choices.stream<Deed>('actor');
  const done: [number, number][] = [];
  let drawn = 0;
  const work = async (): Promise<void> => {
    for (;;) {
      const deed = await stream.next(
        () => 100.00004,
        () => ((drawn += 1) % 3 === 0 ? undefined : { do: 'create', what: drawn }),
      );
      if (deed === undefined) return void done.push([time.nowMs(), -1]);
      done.push([time.nowMs(), deed.what]);
    }
  };
  void work();
  await time.advance(550);
  stream.end();
  await time.advance(450);
  return { done, made: choices.made };
}

describe('the actions of an actor', () => {
  it('are generated after their pauses, and recorded with their times', async () => {
    const { done, made } = await act();
    expect(done.map(([, what]) => what)).toEqual([1, 2, 4, 5, -1]);
    expect(made.actions[0]).toEqual({ atMs: 100.001, by: 'actor', do: 'create', what: 1 });
  });

  it('are the same, at the same times, when the recording is replayed as a script', async () => {
    const { done, made } = await act();
    const again = await act({ settings: {}, actions: JSON.parse(JSON.stringify(made.actions)) });
    expect(again.made).toEqual(made);
    expect(again.done).toEqual(done);
  });

  it('are replayed at exactly the same times and in the same order, however many empty draws preceded them', async () => {
    const play = async (script?: Script) => {
      const time = createVirtualTime();
      const choices = new Choices(time, script);
      const performed: [string, number][] = [];
      const actor = async (name: string, pauseMs: number, drawsPerAction: number): Promise<void> => {
        const stream = choices.stream<Deed>(name);
        let draws = 0;
        const draw = () => ((draws += 1) % drawsPerAction === 0 ? ({ do: 'create', what: draws } as const) : undefined);
        while (await stream.next(() => pauseMs, draw)) performed.push([name, time.nowMs()]);
      };
      // The first two actors act at the same times. The third has pauses that floating point cannot represent.
      void Promise.all([
        actor('often', 1, 8),
        actor('seldom', 4, 2),
        actor('odd', 0.7, 7),
        actor('brief', 0.0004, 900),
      ]);
      await time.advance(20);
      return { performed, made: choices.made };
    };
    const drawn = await play();
    expect((await play({ settings: {}, actions: drawn.made.actions })).performed).toEqual(drawn.performed);
  });

  it('keep their times when others are left out', async () => {
    const { made } = await act();
    const again = await act({ settings: {}, actions: made.actions.filter(({ what }) => what === 4) });
    expect(again.made.actions).toEqual(made.actions.filter(({ what }) => what === 4));
  });

  it('are due in a script at the same poll at which they were generated', async () => {
    const look = async (script?: Script): Promise<readonly (readonly [number, Deed])[]> => {
      const time = createVirtualTime();
      const stream = new Choices(time, script).stream<Deed>('actor');
      const seen: (readonly [number, Deed])[] = [];
      for (let turn = 0; turn < 20; turn += 1) {
        await time.advance(33.3333333);
        const deed = stream.due(() => (turn % 4 === 1 ? { do: 'crash', what: turn } : undefined));
        if (deed !== undefined) seen.push([turn, deed]);
      }
      return seen;
    };
    const drawn = await look();
    const actions = drawn.map(([turn, deed]) => ({
      atMs: Math.ceil((turn + 1) * 33_333.3333333) / 1000,
      by: 'actor',
      ...deed,
    }));
    expect(await look({ settings: {}, actions })).toEqual(drawn);
  });

  it('cannot be triggered by events in a scripted stream', () => {
    const stream = new Choices(createVirtualTime(), { settings: {}, actions: [] }).stream<Deed>('actor');
    expect(stream.isScripted).toBe(true);
    expect(() =>
      stream.after(
        1,
        () => undefined,
        () => undefined,
      ),
    ).toThrow('a scripted stream cannot generate actions');
  });
});

describe('a setting', () => {
  it("has the random value, or the script's value", () => {
    const time = createVirtualTime();
    expect(new Choices(time, undefined).setting('voters', 5, [1, 3])).toBe(5);
    expect(new Choices(time, { settings: { voters: 3 }, actions: [] }).setting('voters', 5, [1, 3])).toBe(3);
  });

  it('has its simplest value when a script does not name it', () => {
    const choices = new Choices(createVirtualTime(), { settings: {}, actions: [] });
    expect(choices.setting('voters', 5, [1, 3])).toBe(1);
    expect(choices.setting('promise', 'synced', [])).toBe('synced');
  });

  it('of the wrong type is rejected with an error that names it', () => {
    const choices = new Choices(createVirtualTime(), { settings: { voters: 'many' }, actions: [] });
    expect(() => choices.setting('voters', 5, [1])).toThrow("the script's voters is a string, not a number");
  });
});
