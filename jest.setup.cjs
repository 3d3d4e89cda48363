// A property test without a seed of its own gets this one, so that every run of a commit has the same verdict.
require('fast-check').configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1) });
