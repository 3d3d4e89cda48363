// Builds the real images of docker/Dockerfile with buildah, which needs root but no container engine and no registry.
// A case that uses this module lists 'buildah' and 'baseImage' in its `needs`.
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ARCHIVES, version } from '../../release/archives.ts';
import { buildArchives } from './archives.ts';
import { root } from './cluster.ts';
import { baseImage } from './prerequisites.ts';
import { run } from './process.ts';

/** Returns a function that runs buildah in the root of the checkout and returns its output. */
export function buildahIn(work: string) {
  mkdirSync(work, { recursive: true });
  // A private store, so that concurrent builds do not meet. vfs works on any file system.
  const store = ['--root', join(work, 'store'), '--runroot', join(work, 'run'), '--storage-driver', 'vfs'];
  const env = { BUILDAH_ISOLATION: 'chroot' };
  return async (...args: string[]) =>
    (await run('buildah', [...store, ...args], { cwd: root, env, timeoutMs: 600_000 })).stdout.trim();
}

/**
 * Builds images from the archives of this checkout, and writes each to a docker-archive file in `directory`, which
 * `ctr images import` and `docker load` read.
 * @param options Default: all five services, tagged with the version.
 * @returns By service: the name of the image (`localhost/milena-<service>:<tag>`) and the path of its file.
 */
export async function buildImages(
  directory: string,
  { services = ARCHIVES.map(({ service }) => service), tag = version }: { services?: string[]; tag?: string } = {},
): Promise<Record<string, { image: string; file: string }>> {
  const work = join(directory, 'work');
  const buildah = buildahIn(work);
  try {
    await buildArchives(join(work, 'archives'), { services });
    const base = await buildah('from', 'scratch');
    await buildah('add', '--quiet', base, baseImage(), '/');
    await buildah('commit', '--quiet', '--rm', base, 'localhost/base');
    const images: [string, { image: string; file: string }][] = [];
    for (const service of services) {
      const image = `localhost/milena-${service}:${tag}`;
      const file = join(directory, `milena-${service}.tar`);
      const values = [`APP=${service}`, `VERSION=${version}`, 'BASE=localhost/base', 'BUILDER=localhost/base'];
      rmSync(file, { force: true });
      await buildah(
        // The OCI format has no HEALTHCHECK.
        ...['build', '--format', 'docker', '--pull-never', '-f', 'docker/Dockerfile', '-t', image],
        ...['--build-context', `archives=${join(work, 'archives')}`],
        ...values.flatMap((value) => ['--build-arg', value]),
        '.',
      );
      await buildah('push', '--quiet', image, `docker-archive:${file}:${image}`);
      await buildah('rmi', image);
      images.push([service, { image, file }]);
    }
    return Object.fromEntries(images);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
