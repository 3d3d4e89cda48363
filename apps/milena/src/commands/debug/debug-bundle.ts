import { open, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { CommandFailure, printRows, type GatewayOptions } from '@milena/cli-runtime';
import { kafkaErrorOf, withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import { MILENA_VERSION } from '@milena/model';
import { jsonFile, type BundlePart, type Collected } from './bundle-part';
import { clusterParts } from './cluster-parts';
import { nodeParts } from './node-parts';
import { TAR_END, tarEntry } from './tar-entry';

/** The number of parts that are collected, and held in memory, at once. */
const PARALLEL_PARTS = 8;

/** What became of one part of the bundle. */
interface Outcome {
  readonly part: string;
  readonly status: 'complete' | 'incomplete' | 'missing';
  readonly detail: string;
}

/** `milena debug bundle`. Succeeds with missing parts, because a bundle is collected when something is broken. */
export async function writeDebugBundle(given: string | undefined, options: GatewayOptions): Promise<void> {
  const time = new Date();
  const file = given ?? `milena-debug-${time.toISOString().replaceAll(/[-:]|\.\d+/g, '')}.tar.gz`;
  const outcomes: Outcome[] = [];
  await withGateway(options, async (gateway) => {
    const parts = await allParts(gateway);
    await writeArchive(file, entries(parts, outcomes, time));
  });
  const columns = (['part', 'status', 'detail'] as const).map((field) => ({
    heading: field.toUpperCase(),
    cell: (outcome: Outcome) => outcome[field],
  }));
  await printRows(options.output, outcomes, columns, { file, parts: outcomes });
  process.stderr.write(
    `milena: wrote ${file}; it has names of topics, groups, users and hosts, so share it with care\n`,
  );
}

async function allParts(gateway: GatewayClient): Promise<readonly BundlePart[]> {
  const ofNodes = await nodeParts(gateway).catch((error: unknown): readonly BundlePart[] => {
    // Only a gateway without metadata still has something to report. Other errors would repeat for every part.
    if (kafkaErrorOf(error) !== 'BROKER_NOT_AVAILABLE') throw error;
    return [{ name: 'nodes.json', collect: () => Promise.reject(error) }];
  });
  return [...clusterParts(gateway), ...ofNodes];
}

/** Collects the parts and yields them as a tar archive. Adds the outcome of each to `outcomes`. */
async function* entries(parts: readonly BundlePart[], outcomes: Outcome[], time: Date): AsyncIterable<Buffer> {
  const entry = (path: string, text: string) => tarEntry(`milena-debug/${path}`, text, time);
  for (let first = 0; first < parts.length; first += PARALLEL_PARTS) {
    for (const { outcome, files } of await Promise.all(parts.slice(first, first + PARALLEL_PARTS).map(collect))) {
      outcomes.push(outcome);
      for (const [path, text] of Object.entries(files)) yield entry(path, text);
    }
  }
  yield entry('manifest.json', jsonFile({ time, cliVersion: MILENA_VERSION, parts: outcomes }));
  yield TAR_END;
}

async function collect({ name: part, collect: read }: BundlePart): Promise<Collected & { outcome: Outcome }> {
  try {
    const { files, omitted } = await read();
    return {
      files,
      outcome: { part, status: omitted === undefined ? 'complete' : 'incomplete', detail: omitted ?? '' },
    };
  } catch (error) {
    return { files: {}, outcome: { part, status: 'missing', detail: (error as Error).message } };
  }
}

async function writeArchive(file: string, tar: AsyncIterable<Buffer>): Promise<void> {
  const failed = ({ code, message }: NodeJS.ErrnoException) =>
    new CommandFailure(1, `cannot write ${file}: ${code === 'EEXIST' ? 'it exists; choose another name' : message}`);
  const handle = await open(file, 'wx', 0o600).catch((error: NodeJS.ErrnoException) => Promise.reject(failed(error)));
  try {
    await pipeline(tar, createGzip(), handle.createWriteStream());
  } catch (error) {
    await rm(file, { force: true });
    throw failed(error as NodeJS.ErrnoException);
  }
}
