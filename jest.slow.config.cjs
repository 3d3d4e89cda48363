/** The spec files that `npm test` skips (docs/internals/testing.md). `npm run test:slow` runs them. */
module.exports = {
  ...require('./jest.config.cjs'),
  testMatch: ['<rootDir>/**/*.slow.spec.ts'],
  testPathIgnorePatterns: ['/node_modules/'],
};
