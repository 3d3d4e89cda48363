import { mismatches, parseExpectedFailures } from './expected-failures.ts';

const LIST = `# A comment.

## Java internals

The test reads a log through Kafka's classes.
  LogTest#testRead: Unsupported*logManager
  LogTest#testRead: Timeout
`;
const expected = parseExpectedFailures(LIST);

it('accepts the listed failures', () => {
  expect(mismatches(['UnsupportedOperation: BrokerServer.logManager', 'Timeout'], expected)).toEqual([]);
});

it('rejects a test that passes although it is listed', () => {
  expect(mismatches([], expected.slice(1))).toEqual(['expected to fail with "Timeout", but did not']);
});

it('rejects a listed test that also fails in another way', () => {
  expect(mismatches(['Timeout', 'logManager is Unsupported'], expected.slice(1))).toEqual([
    'logManager is Unsupported',
  ]);
});

it('rejects a failure of a test that is not listed', () => {
  expect(mismatches(['Timeout'], [])).toEqual(['Timeout']);
});

it.each([
  ['another kind of reason', '## Flaky\n', ':1: the heading must be one of'],
  ['an entry without a reason', `${LIST}\n  LogTest#testWrite: Timeout\n`, ':9: an entry needs a heading and a reason'],
  ['an entry without a failure', `${LIST}  LogTest#testWrite\n`, ':8: an entry must look like'],
])('rejects %s', (_, text, message) => {
  expect(() => parseExpectedFailures(text)).toThrow(message);
});
