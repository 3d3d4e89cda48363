import { jestState } from './jest-state';

/** The default test timeout of Jest and of Vitest. It ends a test just before a default consumer's first commit. */
const RUNNER_TIMEOUT_MS = 5_000;
/** Longer than a wait with the default timeout, so that its error can describe the cluster. */
const TEST_TIMEOUT_MS = 30_000;

/**
 * Raises the default timeout of the current test file in Jest or Vitest, unless the user has configured another one.
 * Call it before the file defines its tests. A later `jest.setTimeout` or `vi.setConfig` takes precedence.
 */
export function raiseTestTimeout(): void {
  const vitest = Reflect.get(globalThis, '__vitest_worker__') as { config?: { testTimeout: number } } | undefined;
  const settings = jestState() ?? vitest?.config;
  if (settings?.testTimeout === RUNNER_TIMEOUT_MS) settings.testTimeout = TEST_TIMEOUT_MS;
}
