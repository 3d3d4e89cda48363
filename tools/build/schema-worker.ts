// Bundles the worker thread of the schema engine, with the parsers of all schema formats (decision 85).
import { build, type Metafile } from 'esbuild';
import { root } from '../runtime/bootstrap.mjs';

const SOURCES = 'libs/adapter/schema-formats/src';

/** The name of the file that the engine loads from the directory of its own bundle. */
export const SCHEMA_WORKER_FILE = 'schema-worker.js';

/**
 * Whether a build contains the schema engine, and so needs the worker's file beside it.
 * @param metafile of a build whose working directory is the repository
 */
export const needsSchemaWorker = ({ outputs }: Metafile) =>
  Object.values(outputs).some(({ inputs }) => (inputs[`${SOURCES}/engine/schema-engine.ts`]?.bytesInOutput ?? 0) > 0);

/** Builds the worker as one CommonJS script that loads only Node's own modules. `milena-kafka` runs it on Node 20. */
export async function buildSchemaWorker() {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [`${SOURCES}/worker/main.ts`],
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
