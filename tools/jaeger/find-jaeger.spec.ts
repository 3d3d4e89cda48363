import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const [, version] =
  /jaegertracing\/jaeger:\$\{JAEGER_VERSION:-(.+)\}/.exec(readFileSync('docker/compose.yaml', 'utf8')) ?? [];
const image = `jaegertracing/jaeger:${version}`;

/** A `docker` whose commands succeed if they are among `working`. */
const docker = (working: string[]) => `case $1 in ${working.join('|')}) exit 0 ;; esac; exit 1`;

/** Returns what `findJaeger` returns or throws, with only these shell scripts on the PATH. */
function find(scripts: Record<string, string>) {
  const bin = mkdtempSync(join(tmpdir(), 'milena-bin-'));
  for (const [name, text] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  const code = `import('./tools/jaeger/find-jaeger.ts').then((m) => m.findJaeger()).then(console.log, console.log)`;
  const { stdout } = spawnSync(process.execPath, ['-e', code], { env: { PATH: bin }, encoding: 'utf8' });
  rmSync(bin, { recursive: true });
  return stdout.replaceAll(bin, 'PATH');
}

test.each(['jaeger', 'jaeger-all-in-one'])('%s on the PATH comes before Docker', (name) => {
  expect(find({ [name]: '', docker: docker(['version', 'image']) })).toContain(`binary: 'PATH/${name}'`);
});

test.each(['image', 'pull'])("Docker runs the Compose file's image if `docker %s` succeeds", (command) => {
  expect(find({ docker: docker(['version', command]) })).toContain(`image: '${image}'`);
});

test.each([
  ['is not installed', {}],
  ['has no engine', { docker: docker(['image', 'pull']) }],
  ['cannot pull the image', { docker: docker(['version']) }],
])('Jaeger is compiled if Docker %s', (_, scripts) => {
  // Without Go on the PATH, only an earlier build can succeed.
  expect(find(scripts)).toMatch(/staticFiles|failed to build Jaeger/);
});
