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
  runtime: '<rootDir>/jest.runtime.cjs',
  setupFiles: ['<rootDir>/jest.setup.cjs'],
  // Node's own streams would use the fake, because specs have the real `process`.
  fakeTimers: { doNotFake: ['nextTick'] },
  globals: { FUZZ_RUNS: Number(process.env.FUZZ_RUNS ?? 5_000) },
  transform: {
    '\\.ts$': [
      '@swc/jest',
      {
        jsc: { parser: { syntax: 'typescript' }, target: 'es2023' },
        module: { type: 'commonjs' },
        sourceMaps: true,
      },
    ],
  },
  // By default Jest leaves one core free; on two cores that would run everything in one process.
  maxWorkers: '100%',
  // The timeout is for specs that hang. Specs do not measure the speed of the machine.
  testTimeout: 120_000,
};
