import { isZnodePath } from './znode-path';

describe('paths of znodes', () => {
  it.each(['/', '/a', '/a/b', '/config/brokers/<default>', '/a b/ü', '/..a'])('%j is valid', (path) => {
    expect(isZnodePath(path)).toBe(true);
  });

  it.each(['', 'a', '/a/', '//', '/a//b', '/.', '/a/../b', '/a\u0000', '/a\u0007', '/\ue000', '/\uffff'])(
    '%j is invalid',
    (path) => {
      expect(isZnodePath(path)).toBe(false);
    },
  );
});
