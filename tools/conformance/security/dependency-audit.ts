import { once } from 'node:events';
import { createServer, type ServerResponse, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { portOf } from '../harness/port-of.ts';
import { capture, expect, run as runCommand, type RunResult } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'the audit fails on an advisory for a runtime dependency, and the SBOM lists every audited package';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['tools/check/audit.ts', 'tools/check/sbom.ts', 'package-lock.json'];

/** Comes with `@grpc/grpc-js`; nothing of ours names it. */
const indirect = 'lodash.camelcase';

/** Runs the audit against a fake registry that returns `advisories`, or 405 if there are none to serve. */
async function audit(advisories: object | undefined, ...args: string[]) {
  let audited: string[] = [];
  async function serve(request: IncomingMessage, response: ServerResponse) {
    if (!request.url!.endsWith('/advisories/bulk')) return void response.writeHead(404).end('{}');
    audited = Object.keys(JSON.parse(gunzipSync(await buffer(request)).toString()));
    response.writeHead(advisories === undefined ? 405 : 200).end(JSON.stringify(advisories ?? {}));
  }
  const registry = createServer((request, response) => void serve(request, response));
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  // npm caches advisories.
  const cache = temporaryDirectory('milena-audit');
  const env = {
    npm_config_cache: cache,
    npm_config_registry: `http://127.0.0.1:${portOf(registry)}/`,
    npm_config_noproxy: '127.0.0.1',
  };
  const outcome = await runCommand(process.execPath, ['tools/check/audit.ts', ...args], {
    cwd: root,
    env,
    anyExit: true,
  }).finally(() => registry.close());
  return { ...outcome, audited };
}

const advisory = (severity: string) => ({
  [indirect]: [{ id: 1, title: 'planted', url: 'https://example.org/1', severity, vulnerable_versions: '*' }],
});

function expectOutcome({ code, stdout, stderr }: RunResult, expectedCode: number, output: string) {
  expect(
    code === expectedCode && stdout.includes(output),
    `not ${expectedCode} and «${output}»: ${code}, ${stdout}${stderr}`,
  );
}

export async function run(note: Note) {
  const clean = await audit({});
  expectOutcome(clean, 0, 'audit: 0 advisories');
  expect(clean.audited.includes(indirect), `the registry was queried for ${clean.audited}`);
  expectOutcome(await audit(advisory('low')), 0, `low: ${indirect}: planted`);
  expectOutcome(await audit(advisory('moderate'), '--if-served'), 1, `moderate: ${indirect}: planted`);
  expectOutcome(await audit(undefined), 1, 'NOT AUDITED');
  expectOutcome(await audit(undefined, '--if-served'), 0, 'NOT AUDITED');

  const { components }: { components: { purl: string }[] } = JSON.parse(
    (await runCommand(process.execPath, ['tools/check/sbom.ts'], { cwd: root })).stdout,
  );
  const listed = new Set(components.map(({ purl }) => decodeURIComponent(capture(/^pkg:npm\/(.+)@/, purl))));
  const missing = clean.audited.filter((name) => !listed.has(name));
  expect(missing.length === 0, `the bill of materials lacks ${missing}`);
  expect(!listed.has('jest'), 'the bill of materials has tools of development');
  note(`${clean.audited.length} packages audited`);
}
