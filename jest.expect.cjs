// Jest's `expect` captures a stack and creates 250 closures before it checks anything, which is most of the time of a
// property test. This one calls Jest's matchers directly, with the same verdicts and messages.
const { expect: jestExpect, JestAssertionError } = require('expect');

const { matchers, customEqualityTesters: customTesters } = globalThis[Symbol.for('$$jest-matchers-object')];

// Jest would compare two buffers as objects, with a key for each byte.
jestExpect.addEqualityTesters([(a, b) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) && a.equals(b) ? true : undefined)]);

class Expectation {
  constructor(actual, isNot) {
    this.actual = actual;
    this.isNot = isNot;
  }

  get not() {
    return new Expectation(this.actual, !this.isNot);
  }

  get resolves() {
    return jestExpect(this.actual).resolves;
  }

  get rejects() {
    return jestExpect(this.actual).rejects;
  }
}

// Snapshot matchers need more of Jest's state, and no spec uses them.
for (const [name, matcher] of Object.entries(matchers).filter(([name]) => !name.includes('Snapshot'))) {
  Expectation.prototype[name] = function check(...args) {
    const state = jestExpect.getState();
    const context = { customTesters, expand: state.expand, isNot: this.isNot, promise: '' };
    const { pass, message } = matcher.call(context, this.actual, ...args);
    state.assertionCalls += 1;
    if (pass === !this.isNot) return;
    const error = new JestAssertionError(message());
    Error.captureStackTrace(error, check);
    throw error;
  };
}

module.exports = Object.assign((actual) => new Expectation(actual, false), jestExpect);
