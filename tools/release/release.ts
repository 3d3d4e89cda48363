// `npm run release`: writes the release archives for this machine's architecture, an SBOM for each, and SHA256SUMS.
// The same sources and the same Node give the same bytes. Needs Linux and GNU tar.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, createWriteStream, mkdirSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { createGzip } from 'node:zlib';
import { buildIfChanged } from '../build/if-changed.ts';
import { root } from '../runtime/bootstrap.mjs';
import { archiveName, ARCHIVES, type Archive } from './archives.ts';
import { stageArchive } from './stage-archive.ts';
import { writeChecksums } from './write-checksums.ts';

const USAGE = `Usage: npm run release -- [--out DIR] [--level 0-9] [SERVICE ...]
  SERVICE   ${ARCHIVES.map(({ service }) => service).join(', ')} (default: all)
  --out     output directory (default: dist/release)
  --level   gzip level (default: 6); compression takes most of the time`;
/** Removes everything from the entries that depends on the time, the user or the file system of the build. */
const REPRODUCIBLE = [
  ...['--format=gnu', '--sort=name', '--mtime=2026-01-01 00:00Z'],
  ...['--owner=0', '--group=0', '--numeric-owner', '--mode=u=rwX,go=rX,a-s'],
];

function parseOptions() {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      out: { type: 'string', default: join(root, 'dist', 'release') },
      level: { type: 'string', default: '6' },
    },
  });
  if (!/^\d$/.test(values.level)) throw new Error(`--level must be 0 to 9, but is ${values.level}`);
  const unknown = positionals.find((name) => !ARCHIVES.some(({ service }) => service === name));
  if (unknown !== undefined) throw new Error(`unknown service ${unknown}`);
  const archives = ARCHIVES.filter(({ service }) => positionals.length === 0 || positionals.includes(service));
  return { archives, out: resolve(values.out), level: Number(values.level) };
}

/** Stages and packs one archive in `work`, then moves it to `out`, so that an interrupted build leaves no partial archive. */
async function writeArchive(archive: Archive, { work, out, level }: { work: string; out: string; level: number }) {
  const name = archiveName(archive.service);
  const file = `${name}.tar.gz`;
  stageArchive(archive, join(work, name));
  const tar = spawn('tar', ['-c', '-f', '-', ...REPRODUCIBLE, name], {
    cwd: work,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [[code]] = await Promise.all([
    once(tar, 'close'),
    pipeline(tar.stdout, createGzip({ level, chunkSize: 2 ** 20 }), createWriteStream(join(work, file))),
  ]);
  if (code !== 0) throw new Error(`failed to pack ${name}: GNU tar exited with code ${code}`);
  copyFileSync(join(work, name, 'sbom.cdx.json'), join(out, `${name}.cdx.json`));
  renameSync(join(work, file), join(out, file));
  console.log(`${join(out, file)} (${(statSync(join(out, file)).size / 2 ** 20).toFixed(1)} MiB)`);
}

async function release({ archives, out, level }: ReturnType<typeof parseOptions>) {
  if (process.platform !== 'linux')
    throw new Error('archives can be built on Linux only; docker/Dockerfile works anywhere');
  buildIfChanged([...new Set(archives.flatMap(({ apps }) => apps))]);
  mkdirSync(out, { recursive: true });
  const work = mkdtempSync(join(out, '.staging-'));
  try {
    await Promise.all(archives.map((archive) => writeArchive(archive, { work, out, level })));
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  writeChecksums(out);
}

let options;
try {
  options = parseOptions();
  await release(options);
} catch (error) {
  console.error(
    `release: ${error instanceof Error ? error.message : error}${options === undefined ? `\n${USAGE}` : ''}`,
  );
  process.exit(options === undefined ? 2 : 1);
}
