import { brokerModuleProblems } from './broker-module-problems';

describe('brokerModuleProblems', () => {
  it('names the module and the error of the dynamic linker, in one line', () => {
    const cause = new Error('libatomic.so.1: cannot open shared object file\nRequire stack:');
    const problems = brokerModuleProblems((name) => {
      if (name === 'rocksdb-native') throw new Error('Cannot find addon', { cause });
    });
    expect(problems).toEqual([
      expect.stringMatching(
        /^failed to load module rocksdb-native .*: libatomic.so.1: cannot open shared object file$/,
      ),
    ]);
  });
});
