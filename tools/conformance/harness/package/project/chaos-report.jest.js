// One of two tests fails on purpose. Only that one may print the report of chaos mode.
const { useKafka } = require('milena-kafka');

describe.each([
  [1, true],
  [2, false],
])('with the seed %i', (seed, passes) => {
  useKafka({ chaos: { seed } });
  test('a test', () => expect(passes).toBe(true));
});
