import { createWorld } from '../world';
import { SingleActiveController } from './single-active-controller';

describe('C1: a controller that is active', () => {
  /** Checks a controller twice, `apartMs` apart, and returns the violated invariant. */
  async function lookTwice(isActive: boolean, isLeading: boolean, apartMs: number, worksSinceMs = 0) {
    const world = createWorld(1);
    const oneActive = new SingleActiveController(world);
    oneActive.check('controller-1', isActive, isLeading, 0);
    await world.time.advance(apartMs);
    oneActive.check('controller-1', isActive, isLeading, worksSinceMs);
    return world.violation?.invariant;
  }

  it.each([
    ['leads', true, true, 1000, 0, undefined],
    ['does not lead', true, false, 1000, 0, 'C1 one active controller'],
    ['does not lead for a moment', true, false, 10, 0, undefined],
    ['does not lead and was resumed a moment ago', true, false, 1000, 990, undefined],
    ['has learned that it lost leadership', false, false, 1000, 0, undefined],
  ])('and %s', async (_what, isActive, isLeading, apartMs, worksSinceMs, verdict) => {
    expect(await lookTwice(isActive, isLeading, apartMs, worksSinceMs)).toBe(verdict);
  });
});
