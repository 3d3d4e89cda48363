const { registerHooks } = require('node:module');
const { default: Runtime } = require('jest-runtime');

/** Where the source map of each loaded file is. */
const sourceMaps = new Map();
/** Compiles a TypeScript file with the configured transform, through Jest's cache. */
let compile;

require.extensions['.ts'] = (module, file) => {
  module._compile(compile(file), file, 'commonjs');
  // swc exports getters, which each call would pass, once more for every re-export. No export is ever reassigned.
  module.exports = Object.defineProperty({ ...module.exports }, '__esModule', { value: true });
};

registerHooks({
  resolve(specifier, context, next) {
    // Workspace libs are read from source, through this export condition.
    if (specifier.startsWith('@milena/'))
      return next(specifier, { ...context, conditions: [...context.conditions, '@milena/source'] });
    // TypeScript requires `.js` in the path of an import(), with which the CLI loads its commands.
    const isOfTypeScript = specifier.startsWith('.') && context.parentURL?.endsWith('.ts');
    return next(isOfTypeScript ? specifier.replace(/\.js$/, '') : specifier, context);
  },
});

/** Runs a file again, although its imports stay loaded. */
function runFile(file) {
  delete require.cache[file];
  return require(file);
}

/**
 * Loads modules with Node's own `require`, once for each worker. Jest's runtime would load, compile and optimize up to two
 * thousand modules again for every spec file. That isolation buys nothing here: the product has no mutable state in
 * modules, and specs use no module mocks.
 */
module.exports = class extends Runtime {
  constructor(config, environment, resolver, transformer, ...rest) {
    super(config, environment, resolver, transformer, ...rest);
    compile = (file) => {
      const { code, sourceMapPath } = transformer.transform(file, this._getFullTransformationOptions());
      if (sourceMapPath) sourceMaps.set(file, sourceMapPath);
      return code;
    };
  }

  /** Jest calls this with the spec file and the set-up files. */
  requireModule(file) {
    globalThis.jest = this.requireModuleOrMock(file, '@jest/globals').jest;
    return runFile(file);
  }

  /** Jest calls this with jest-circus, whose module has the state of one spec file. */
  requireInternalModule(file) {
    return runFile(file);
  }

  /** Jest's version would redirect `process.getBuiltinModule` to `requireModule`. */
  installGetBuiltinModule() {}

  getSourceMaps() {
    return sourceMaps;
  }
};
