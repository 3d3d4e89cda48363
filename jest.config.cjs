// A developer's own cluster must never be the target of a spec. Workers and their children inherit these variables.
Object.assign(process.env, {
  MILENA_PROFILE: 'none',
  MILENA_BOOTSTRAP_SERVER: '',
  MILENA_ADMIN_SERVER: '',
  MILENA_SCHEMA_REGISTRY: '',
  MILENA_COMMAND_CONFIG: '',
});

/**
 * One Jest project for all libs, apps and tools. Jest keeps a transform cache per project, so a project per lib would
 * compile every shared source once for each lib that imports it. To run one lib: `npx nx test <name>`.
 */
module.exports = {
  roots: ['<rootDir>/libs', '<rootDir>/apps', '<rootDir>/tools'],
  testMatch: ['<rootDir>/{libs/*,apps}/*/{src,test}/**/*.spec.ts', '<rootDir>/tools/**/*.spec.ts'],
  // jest.slow.config.cjs selects the slow specs.
  testPathIgnorePatterns: ['/node_modules/', '\\.slow\\.spec\\.ts$'],
  testEnvironment: '<rootDir>/jest.environment.cjs',
  // Workspace libs are read from source, through this export condition.
  testEnvironmentOptions: { customExportConditions: ['@milena/source', 'node', 'node-addons'] },
  globals: { FUZZ_RUNS: Number(process.env.FUZZ_RUNS ?? 5_000) },
  transform: {
    '^.+\\.[cm]?[jt]s$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
        module: { type: 'commonjs' },
        // V8 would scan an inline source map each time that a spec file loads the module.
        sourceMaps: true,
      },
    ],
  },
  // Packages that are published only as ES modules are transformed too.
  transformIgnorePatterns: ['/node_modules/(?!(@milena|jose|commander|marked|d3-[a-z-]+|internmap)/)'],
  // TypeScript requires `.js` in the path of an import(), with which the CLI loads its commands.
  moduleNameMapper: { '^(\\.\\.?/.*)\\.js$': ['$1.js', '$1'] },
  moduleFileExtensions: ['ts', 'js', 'json', 'node', 'mjs'],
  coverageProvider: 'v8',
  // By default Jest leaves one core free; on two cores that would run everything in one process.
  maxWorkers: '100%',
  // A worker's heap grows with every spec file, and garbage collection with it: one spec took 36 s instead of 2 s.
  workerIdleMemoryLimit: '500MB',
  // The timeout is for specs that hang. Specs do not measure the speed of the machine.
  testTimeout: 120_000,
};
