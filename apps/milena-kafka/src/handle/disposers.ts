/**
 * What `using` looks for. Where the runtime, or a test runner's context, has no such symbols, compilers agree on registered ones.
 */
export function disposers<Name extends 'dispose' | 'asyncDispose'>(name: Name, dispose: () => unknown) {
  const symbols = [Symbol[name] ?? Symbol.for(`nodejs.${name}`), Symbol.for(`Symbol.${name}`)];
  const found: unknown = Object.fromEntries(symbols.map((symbol) => [symbol, dispose]));
  return found as Name extends 'dispose' ? Disposable : AsyncDisposable;
}
