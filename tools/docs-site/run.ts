// `npm run docs`: builds the documentation site, and serves it.
import { spawnSync } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { installTool, root } from '../runtime/bootstrap.mjs';
import { readSite, sitePathOf } from './pages.ts';
import { repositoryFiles } from './repository-files.ts';
import { repositoryUrlOf } from './repository-url.ts';
import { DEFAULT_PORT, serveSite } from './serve-site.ts';

const USAGE = `Usage: npm run docs -- [options]
  --build               only build the site, into dist/docs-site
  --port PORT           the port on 127.0.0.1 (default: ${DEFAULT_PORT})
  --base PATH           the path below which the site is published, such as /milena/ (default: /)
  --repository-url URL  the prefix of links to source files, such as https://github.com/OWNER/NAME/blob/main
                        (default: the remote origin, if it is on GitHub)`;
const DIRECTORY = 'tools/docs-site';

function fail(message: string, exitCode: number) {
  console.error(message);
  return process.exit(exitCode);
}

function readOptions() {
  try {
    return parseArgs({
      options: {
        build: { type: 'boolean' },
        port: { type: 'string', default: `${DEFAULT_PORT}` },
        base: { type: 'string', default: '/' },
        'repository-url': { type: 'string' },
        help: { type: 'boolean', short: 'h' },
      },
    }).values;
  } catch (error) {
    return fail(`${error instanceof Error ? error.message : error}\n${USAGE}`, 2);
  }
}

/** Copies the pages to where they are published, below the directory in which their imports of Vue resolve. */
function copyPages(pages: string[]) {
  const target = join(root, DIRECTORY, '.pages');
  rmSync(target, { recursive: true, force: true });
  for (const path of pages) cpSync(join(root, path), join(target, sitePathOf(path)));
  cpSync(join(root, 'docs/images'), join(target, 'images'), { recursive: true });
  cpSync(join(root, 'apps/console/src/icon.svg'), join(target, 'public/icon.svg'));
}

const options = readOptions();
if (options.help) fail(USAGE, 0);
const { pages, sections, problems } = readSite(repositoryFiles(root));
if (problems.length > 0) fail(problems.join('\n'), 1);

installTool(DIRECTORY);
copyPages(pages);
const base = `/${options.base}/`.replace(/\/+/g, '/');
const outDir = join(root, 'dist/docs-site');
// Without Git, `stdout` is missing.
const origin = spawnSync('git', ['remote', 'get-url', 'origin'], { cwd: root, encoding: 'utf8' }).stdout ?? '';
const repositoryUrl = options['repository-url']?.replace(/\/$/, '') ?? repositoryUrlOf(origin);
const { status } = spawnSync(process.execPath, ['node_modules/vitepress/bin/vitepress.js', 'build'], {
  cwd: join(root, DIRECTORY),
  env: { ...process.env, MILENA_DOCS_SITE: JSON.stringify({ pages, sections, base, outDir, repositoryUrl }) },
  stdio: 'inherit',
});
if (status !== 0) process.exit(1);

if (!options.build) {
  const { url } = await serveSite(outDir, { base, port: Number(options.port) }).catch((error: Error) =>
    fail(`failed to serve the site: ${error.message}. Choose another port: npm run docs -- --port PORT`, 1),
  );
  console.log(`The manual is at ${url} (Ctrl-C stops the server)`);
}
