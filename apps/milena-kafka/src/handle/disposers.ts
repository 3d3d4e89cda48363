/**
 * Returns the dispose methods for `using`. Also sets the registered symbols that compilers fall back to when the
 * runtime, or a test runner's context, lacks `Symbol.dispose`.
 */
export function disposers<Name extends 'dispose' | 'asyncDispose'>(name: Name, dispose: () => unknown) {
  const symbols = [Symbol[name] ?? Symbol.for(`nodejs.${name}`), Symbol.for(`Symbol.${name}`)];
  const found: unknown = Object.fromEntries(symbols.map((symbol) => [symbol, dispose]));
  return found as Name extends 'dispose' ? Disposable : AsyncDisposable;
}
