import { version } from '../../release/archives.ts';
import { buildahIn } from '../harness/images.ts';
import { baseImage, npmDirectory } from '../harness/prerequisites.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'the Dockerfile builds an image from the sources, and installs the packages that its base lacks';
export const needs = ['buildah', 'baseImage', 'npm'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const covers = ['docker/Dockerfile', '.dockerignore', 'tools/build/', 'tools/release/', 'tools/runtime/'];

const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';

/** Creates `localhost/base` and `localhost/builder`, in place of the default images, which cannot be pulled. */
async function createBaseImages(buildah: ReturnType<typeof buildahIn>) {
  const container = await buildah('from', 'scratch');
  const add = (from: string, to: string) => buildah('copy', '--quiet', container, from, to);
  await buildah('add', '--quiet', container, baseImage(), '/');
  await buildah('run', container, 'dpkg', '--purge', 'libatomic1', 'tini');
  await buildah('commit', '--quiet', container, 'localhost/base');
  await add(process.execPath, '/usr/local/bin/node');
  await add(npmDirectory(), '/usr/local/lib/node_modules/npm');
  await buildah('run', container, 'ln', '-s', '../lib/node_modules/npm/bin/npm-cli.js', '/usr/local/bin/npm');
  // The builder uses this machine's registry, which may be a mirror with its own certificate authority.
  await add(CERTIFICATES, CERTIFICATES);
  const registry = (await runCommand('npm', ['config', 'get', 'registry'])).stdout.trim();
  const variables = ['--env', `NODE_EXTRA_CA_CERTS=${CERTIFICATES}`, '--env', `npm_config_registry=${registry}`];
  await buildah('config', ...variables, container);
  await buildah('commit', '--quiet', '--rm', container, 'localhost/builder');
}

// This case uses buildah, because the containers of an engine in its own network namespace reach no package registry.
export async function run() {
  const work = temporaryDirectory('milena-build');
  const buildah = buildahIn(work);
  await createBaseImages(buildah);
  const values = ['APP=broker', 'BASE=localhost/base', 'BUILDER=localhost/builder'];
  const build = ['build', '--format', 'docker', '--pull-never', '-f', 'docker/Dockerfile', '-t', 'localhost/broker'];
  await buildah(...build, ...values.flatMap((value) => ['--build-arg', value]), '.');
  const container = await buildah('from', '--pull-never', 'localhost/broker');
  await buildah('run', container, 'dpkg', '--status', 'libatomic1');
  const printed = await buildah('run', container, 'tini', '-s', '--', '/opt/milena/entrypoint.sh', '--version');
  expect(printed.includes(version), `the broker printed another version than ${version}: ${printed}`);
}
