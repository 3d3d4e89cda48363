/** What Vitest and `node:test` pass to an `afterEach` hook. */
interface HookContext {
  readonly task?: { readonly result?: { readonly state?: string } };
  readonly passed?: boolean;
}

/** The state of jest-circus, which Jest passes to no hook. */
interface JestState {
  readonly currentlyRunningTest?: { readonly errors: readonly unknown[] } | null;
}

/**
 * Whether the test whose `afterEach` hook is running has failed. `context` is the hook's first argument. Returns true
 * for a runner that does not tell, so that a report is never missing.
 */
export function hasTestFailed(context: HookContext | undefined): boolean {
  if (context?.task?.result?.state !== undefined) return context.task.result.state === 'fail';
  if (context?.passed !== undefined) return !context.passed;
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  const jest = key && (Reflect.get(globalThis, key) as JestState | undefined);
  return jest?.currentlyRunningTest?.errors.length !== 0;
}
