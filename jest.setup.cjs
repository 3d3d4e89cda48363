// A property test without a seed of its own gets this one, so that every run of a commit has the same verdict.
require('fast-check').configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });

// The scripts that specs start are then stripped of their types and compiled only once.
process.env.NODE_COMPILE_CACHE ??= `${__dirname}/dist/compile-cache`;

globalThis.expect = require('./jest.expect.cjs');
