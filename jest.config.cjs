// A developer's own cluster must never be the target of a spec. Workers and their children inherit these variables.
Object.assign(process.env, {
  MILENA_PROFILE: 'none',
  MILENA_BOOTSTRAP_SERVER: '',
  MILENA_ADMIN_SERVER: '',
  MILENA_SCHEMA_REGISTRY: '',
  MILENA_COMMAND_CONFIG: '',
});

/** One Jest project for all libs, apps and tools. To run one lib: `npx nx test <name>`. */
module.exports = {
  roots: ['<rootDir>/libs', '<rootDir>/apps', '<rootDir>/tools'],
  testMatch: ['<rootDir>/{libs/*,apps}/*/{src,test}/**/*.spec.ts', '<rootDir>/tools/**/*.spec.ts'],
  // jest.slow.config.cjs selects the slow specs.
  testPathIgnorePatterns: ['/node_modules/', '\\.slow\\.spec\\.ts$'],
  testEnvironment: '<rootDir>/jest.environment.cjs',
  runtime: '<rootDir>/jest.runtime.cjs',
  setupFilesAfterEnv: ['<rootDir>/jest.setup.cjs'],
  // Node's own streams would use the fake, because specs have the real `process`.
  fakeTimers: { doNotFake: ['nextTick'] },
  // Fuzz tests and the costly property tests derive their rounds from this. The full run raises it (tools/ci/stages.ts).
  globals: { FUZZ_RUNS: Number(process.env.FUZZ_RUNS ?? 1_000) },
  // jest.runtime.cjs compiles the TypeScript.
  transform: {},
  // By default Jest leaves one core free; on two cores that would run everything in one process.
  maxWorkers: '100%',
  // The timeout is for specs that hang. Specs do not measure the speed of the machine.
  testTimeout: 120_000,
};
