// Parses expected-failures.txt, and compares the failures of a test with it.

/** The headings of the file: the only kinds of reason for which a test may fail. */
const KINDS = ['Error texts', 'Java internals', 'Documented differences'];

export interface ExpectedFailure {
  /** `CLASS#METHOD`, without the package. */
  test: string;
  /** Text that the failure contains. `*` matches any text. */
  failure: string;
  /** One of {@link KINDS}. */
  kind: string;
}

/** Throws if a heading is unknown, or an entry is malformed or has no reason. */
export function parseExpectedFailures(text: string): ExpectedFailure[] {
  const entries = [];
  let kind = '';
  let hasReason = false;
  for (const [index, line] of text.split('\n').entries()) {
    const reject = (problem: string) => new Error(`expected-failures.txt:${index + 1}: ${problem}`);
    if (line.startsWith('## ')) {
      kind = line.slice(3);
      hasReason = false;
      if (!KINDS.includes(kind)) throw reject(`the heading must be one of: ${KINDS.join(', ')}`);
    } else if (line.startsWith(' ')) {
      const [, test, failure] = /^ {2}(\w+#\w+): (.+)$/.exec(line) ?? [];
      if (test === undefined) throw reject('an entry must look like "  CLASS#METHOD: FAILURE"');
      if (kind === '' || !hasReason) throw reject('an entry needs a heading and a reason above it');
      entries.push({ test, failure: failure!, kind });
    } else if (!line.startsWith('#')) {
      hasReason = line !== '';
    }
  }
  return entries;
}

function contains(text: string, pattern: string) {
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
 * @param expected The entries of the same test.
 */
export function mismatches(failures: string[], expected: ExpectedFailure[]) {
  const unexpected = failures.filter((each) => !expected.some(({ failure }) => contains(each, failure)));
  const missing = expected.filter(({ failure }) => !failures.some((each) => contains(each, failure)));
  return [...new Set(unexpected), ...missing.map(({ failure }) => `expected to fail with "${failure}", but did not`)];
}
