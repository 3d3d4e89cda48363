/** The private state of jest-circus. */
interface JestState {
  readonly currentlyRunningTest?: { readonly errors: readonly unknown[] } | null;
  testTimeout: number;
}

/** Returns the state of the running test file; undefined outside Jest. */
export function jestState(): JestState | undefined {
  const key = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  return key && (Reflect.get(globalThis, key) as JestState | undefined);
}
