const { setFlagsFromString } = require('node:v8');
const { ModernFakeTimers } = require('@jest/fake-timers');
const { ModuleMocker } = require('jest-mock');

// The heap of a worker has every module. By default, V8 would mark all of it again for every 64 MiB of new buffers.
setFlagsFromString('--external-memory-accounted-in-global-limit');
// A later spec file is likely to need a function again, and the other cores have workers of their own.
setFlagsFromString('--no-flush-bytecode');
setFlagsFromString('--no-parallel-scavenge');
// Most functions are hot for one spec file only, which does not repay the slower of the two optimizing compilers.
setFlagsFromString('--invocation-count-for-turbofan=30000');

/** What jest-circus keeps in the global object for one spec file. */
const CIRCUS_SYMBOLS = new Set(['EVENT_HANDLERS', 'JEST_STATE_SYMBOL', 'TEST_TIMEOUT_SYMBOL']);

/**
 * Runs specs in the worker's own global object, where jest.runtime.cjs loads the modules. After each spec file, it undoes
 * what Jest and the file have changed there.
 */
module.exports = class {
  global = globalThis;
  moduleMocker = new ModuleMocker(globalThis);
  #before = { console, env: { ...process.env }, exit: process.exit, exitCode: process.exitCode };

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ config: projectConfig, global: globalThis });
    Object.assign(globalThis, projectConfig.globals);
  }

  getVmContext() {
    return null;
  }

  async setup() {
    // Jest raises the limit to 100 frames, which every expected error would pay for.
    Error.stackTraceLimit = 10;
  }

  async teardown() {
    this.fakeTimersModern.dispose();
    for (const symbol of Object.getOwnPropertySymbols(globalThis))
      if (CIRCUS_SYMBOLS.has(symbol.description)) delete globalThis[symbol];
    const { console, env, exit, exitCode } = this.#before;
    globalThis.console = console;
    Object.assign(process, { exit, exitCode });
    for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
    for (const [name, value] of Object.entries(env)) if (process.env[name] !== value) process.env[name] = value;
  }
};
