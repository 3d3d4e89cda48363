import { distanceTo } from './distances-from-change.ts';

const GRAPH: Record<string, string[]> = {
  'case.ts': ['harness.ts', 'libs/raft-driver/'],
  'harness.ts': ['case.ts'],
  'libs/raft-driver/': ['libs/raft/'],
};

it.each([
  [['case.ts', 'libs/raft/src/quorum.ts'], 0],
  [['libs/raft-driver/src/driver.ts', 'libs/raft/src/quorum.ts'], 1],
  [['libs/raft/src/quorum.ts'], 2],
  [['libs/raft-log/src/log.ts'], Infinity],
])('gives a change to %j the distance %d', (changed, distance) => {
  expect(distanceTo(changed, 'case.ts', (path) => GRAPH[path] ?? [])).toBe(distance);
});
