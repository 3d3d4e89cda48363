const { readFileSync } = require('node:fs');
const { createRequire, registerHooks } = require('node:module');
const { dirname } = require('node:path');
const { compileFunction } = require('node:vm');
const { createTransformer } = require('@swc/jest');
const { default: Runtime } = require('jest-runtime');

/** The URL of the source map of each loaded file. */
const sourceMaps = new Map();
/** Compiles a file in about a millisecond, which is less than Jest needs to write it to its transform cache. */
const swc = createTransformer({
  jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
  module: { type: 'commonjs' },
  sourceMaps: true,
  inlineSourcesContent: false,
  inputSourceMap: false,
  swcrc: false,
});

require.extensions['.ts'] = (module, file) => {
  const { code, map } = swc.process(readFileSync(file, 'utf8'), file, {});
  sourceMaps.set(file, `data:application/json;base64,${Buffer.from(map).toString('base64')}`);
  module._compile(code, file, 'commonjs');
  // swc exports getters, which each call would pass, once more for every re-export. No export is ever reassigned.
  module.exports = Object.defineProperty({ ...module.exports }, '__esModule', { value: true });
};

/** The resolved entry points of the workspace libs, which are the same for every importer. */
const libs = new Map();

registerHooks({
  resolve(specifier, context, next) {
    if (specifier.startsWith('@milena/')) {
      // Workspace libs are read from source, through this export condition.
      const conditions = [...context.conditions, '@milena/source'];
      if (!libs.has(specifier)) libs.set(specifier, next(specifier, { ...context, conditions }));
      return { ...libs.get(specifier), shortCircuit: true };
    }
    // TypeScript requires `.js` in the path of an import(), with which the CLI loads its commands.
    const isOfTypeScript = specifier.startsWith('.') && context.parentURL?.endsWith('.ts');
    return next(isOfTypeScript ? specifier.replace(/\.js$/, '') : specifier, context);
  },
});

/** The compiled files of Jest that run once for each spec file. */
const internalModules = new Map();

/**
 * Loads modules with Node's own `require`, once for each worker. Jest's runtime would load, compile and optimize up to two
 * thousand modules again for every spec file. That isolation buys nothing here: the product has no mutable state in
 * modules, and specs use no module mocks.
 */
module.exports = class extends Runtime {
  /** Jest calls this with the spec file and the set-up files. */
  requireModule(file) {
    globalThis.jest = this.requireModuleOrMock(file, '@jest/globals').jest;
    delete require.cache[file];
    return require(file);
  }

  /** Jest calls this with jest-circus, whose module has the state of one spec file. */
  requireInternalModule(file) {
    if (!internalModules.has(file)) {
      const parameters = ['module', 'require', '__filename', '__dirname'];
      const run = compileFunction(readFileSync(file, 'utf8'), parameters, { filename: file });
      internalModules.set(file, { run, require: createRequire(file) });
    }
    const { run, require } = internalModules.get(file);
    const module = { exports: {} };
    run(module, require, file, dirname(file));
    return module.exports;
  }

  /** Jest's version would redirect `process.getBuiltinModule` to `requireModule`. */
  installGetBuiltinModule() {}

  getSourceMaps() {
    return sourceMaps;
  }
};
