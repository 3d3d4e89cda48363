import { passedPaths } from './passed-paths.ts';

const paths = ['libs/core/raft', 'libs/core/raft-log', 'README.md'];

it('fails only the paths that contain a failed file', () => {
  const failedFiles = ['libs/core/raft-log/src/log.ts', 'README.md'];
  expect(passedPaths({ paths, isClean: false, failedFiles })).toEqual(['libs/core/raft']);
});

it.each([[[]], [['libs/core/raft/src/quorum.ts', 'apps/broker/src/main.ts']]])(
  'fails all paths if the failed files %j do not explain the failure',
  (failedFiles) => expect(passedPaths({ paths, isClean: false, failedFiles })).toEqual([]),
);
