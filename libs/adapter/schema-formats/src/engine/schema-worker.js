// Runs the worker thread when the engine runs from source, as in specs. Beside a bundle, a file of this name holds the
// result of the same build.
const { compileFunction } = require('node:vm');
// No bundle contains this file, so the lib does not depend on the tools.
// nx-ignore-next-line
const { buildWorker } = require('../../../../../tools/build/workers.ts');

void buildWorker('schema-worker.js').then(({ text }) => compileFunction(text, ['require'])(require));
