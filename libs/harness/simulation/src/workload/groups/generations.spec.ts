import { createWorld } from '../../world';
import { Generations } from './generations';

function setUp() {
  const world = createWorld(1);
  const generations = new Generations(world, 'group');
  const sync = (generationId: number, source: string, assignedIn = generationId): void =>
    generations.synced({ memberId: 'm', generationId }, { generationId: assignedIn, source, partitions: [] });
  sync(1, 'first');
  return { generations, sync, found: () => world.violation?.invariant };
}

it('accepts a commit that was sent before the next generation began', () => {
  const { generations, sync, found } = setUp();
  const succeeded = generations.commits({ memberId: 'm', generationId: 1 });
  sync(2, 'second');
  succeeded();
  expect(found()).toBeUndefined();
});

it('reports a commit of a stale generation, even if a deposed coordinator has confirmed that generation', () => {
  const { generations, sync, found } = setUp();
  sync(2, 'second');
  sync(1, 'first');
  expect(found()).toBeUndefined();
  generations.commits({ memberId: 'm', generationId: 1 })();
  expect(found()).toMatch('G2');
});

it('reports two assignments in one generation', () => {
  const { sync, found } = setUp();
  sync(1, 'second');
  expect(found()).toMatch('G1');
});

it('reports an assignment of another generation', () => {
  const { sync, found } = setUp();
  sync(2, 'second', 3);
  expect(found()).toMatch('G1');
});
