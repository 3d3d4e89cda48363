// Bundles the worker threads. A bundle loads the file of each from its own directory.
import { build, type Metafile } from 'esbuild';
import { root } from '../runtime/bootstrap.mjs';

/** By the name of its file: the entry point of each worker, and the source file that starts it. */
const WORKERS = {
  // The parsers of all schema formats (decision 85).
  'schema-worker.js': {
    entry: 'libs/adapter/schema-formats/src/worker/main.ts',
    starter: 'libs/adapter/schema-formats/src/engine/schema-engine.ts',
  },
  // The writer of a log directory (decision 96).
  'disk-worker.js': {
    entry: 'libs/adapter/platform-node/src/writer-thread/main.ts',
    starter: 'libs/adapter/platform-node/src/node-disk-writer.ts',
  },
};
type WorkerFile = keyof typeof WORKERS;

/**
 * Returns the workers whose files a build needs beside it.
 * @param metafile of a build whose working directory is the repository
 */
export const workersOf = ({ outputs }: Metafile) =>
  (Object.keys(WORKERS) as WorkerFile[]).filter((file) =>
    Object.values(outputs).some(({ inputs }) => (inputs[WORKERS[file].starter]?.bytesInOutput ?? 0) > 0),
  );

/** Builds a worker as one CommonJS script that loads only Node's own modules. `milena-kafka` runs it on Node 20. */
export async function buildWorker(file: WorkerFile) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [WORKERS[file].entry],
    bundle: true,
    platform: 'node',
    target: 'node20',
    conditions: ['@milena/source'],
    // @milena/bytes imports this native package, which the npm package cannot depend on.
    alias: { '@node-rs/crc32': './libs/adapter/platform-node/src/portable/crc32c.ts' },
    // The `main` of jsonc-parser is a UMD module, whose imports esbuild cannot follow.
    mainFields: ['module', 'main'],
    metafile: true,
    write: false,
    logLevel: 'warning',
  });
  return { text: outputFiles.map(({ text }) => text).join(''), metafile };
}
