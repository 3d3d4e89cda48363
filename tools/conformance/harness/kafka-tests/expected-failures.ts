// Parses expected-failures.txt, and compares the failures of a test with it.

/** The headings of the file: the only kinds of reason for which a test may fail. */
const KINDS = ['Error texts', 'Java internals', 'Documented differences'];

/**
 * @typedef {object} ExpectedFailure
 * @property {string} test `CLASS#METHOD`, without the package.
 * @property {string} failure Text that the failure contains. `*` matches any text.
 * @property {string} kind One of {@link KINDS}.
 */

/**
 * Throws if a heading is unknown, or an entry is malformed or has no reason.
 * @param {string} text
 * @returns {ExpectedFailure[]}
 */
export function parseExpectedFailures(text) {
  const entries = [];
  let kind = '';
  let hasReason = false;
  for (const [index, line] of text.split('\n').entries()) {
    const reject = (problem) => new Error(`expected-failures.txt:${index + 1}: ${problem}`);
    if (line.startsWith('## ')) {
      kind = line.slice(3);
      hasReason = false;
      if (!KINDS.includes(kind)) throw reject(`the heading must be one of: ${KINDS.join(', ')}`);
    } else if (line.startsWith(' ')) {
      const [, test, failure] = /^ {2}(\w+#\w+): (.+)$/.exec(line) ?? [];
      if (test === undefined) throw reject('an entry must look like "  CLASS#METHOD: FAILURE"');
      if (kind === '' || !hasReason) throw reject('an entry needs a heading and a reason above it');
      entries.push({ test, failure, kind });
    } else if (!line.startsWith('#')) {
      hasReason = line !== '';
    }
  }
  return entries;
}

function contains(text, pattern) {
  let from = 0;
  for (const part of pattern.split('*')) {
    const at = text.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return true;
}

/**
 * Returns a line for each failure that is not expected, and for each expected failure that did not occur.
 * @param {string[]} failures
 * @param {ExpectedFailure[]} expected The entries of the same test.
 */
export function mismatches(failures, expected) {
  const unexpected = failures.filter((each) => !expected.some(({ failure }) => contains(each, failure)));
  const missing = expected.filter(({ failure }) => !failures.some((each) => contains(each, failure)));
  return [...new Set(unexpected), ...missing.map(({ failure }) => `expected to fail with "${failure}", but did not`)];
}
