// Runs the writer thread when the platform runs from source, as in specs. Beside a bundle, a file of this name holds the
// build of tools/build/workers.ts. Loading that tool here would double the start time of each thread.
const { compileFunction } = require('node:vm');
const { build, stop } = require('esbuild');

const entryPoints = [`${__dirname}/writer-thread/main.ts`];
void build({ entryPoints, bundle: true, platform: 'node', conditions: ['@milena/source'], write: false }).then(
  async ({ outputFiles: [{ text }] }) => {
    await stop();
    compileFunction(text, ['require'])(require);
  },
);
