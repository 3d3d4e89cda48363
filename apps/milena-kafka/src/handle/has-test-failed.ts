import { jestState } from './jest-state';

/** What Vitest and `node:test` pass to an `afterEach` hook. */
interface HookContext {
  readonly task?: { readonly result?: { readonly state?: string } };
  readonly passed?: boolean;
}

/**
 * Whether the test whose `afterEach` hook is running has failed. `context` is the hook's first argument. Returns true
 * for a runner that does not tell, so that a report is never missing.
 */
export function hasTestFailed(context: HookContext | undefined): boolean {
  if (context?.task?.result?.state !== undefined) return context.task.result.state === 'fail';
  if (context?.passed !== undefined) return !context.passed;
  return jestState()?.currentlyRunningTest?.errors.length !== 0;
}
