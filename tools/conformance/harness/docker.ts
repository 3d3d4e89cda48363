// A Docker engine with Compose: the machine's, or else a new one in namespaces of its own. It needs no image registry.
// A case that uses this module lists 'docker' in its `needs`, and 'baseImage' if it builds images.
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { version } from '../../release/archives.ts';
import { buildArchives } from './archives.ts';
import { root } from './cluster.ts';
import { machineHasEngine } from './docker/install.ts';
import { startInNamespaces } from './namespaces/namespaces.ts';
import { baseImage, dockerCompose, dockerEngineDirectory } from './prerequisites.ts';
import { expect, run, type RunOptions } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** The clients of a running Docker engine. */
export type DockerEngine = ReturnType<typeof clientsOf> & { stop: () => Promise<void> };

const SLOW = { timeoutMs: 600_000 };

/** Debian 12's engine lacks `--build-context`, so the stage `archives` copies from the build context instead. */
function dockerfileForPrebuiltArchives() {
  const dockerfile = readFileSync(join(root, 'docker', 'Dockerfile'), 'utf8');
  const copy = 'COPY --from=build /src/dist/release/ /';
  expect(dockerfile.includes(copy), `docker/Dockerfile no longer has the line "${copy}"`);
  return dockerfile.replace(copy, 'COPY archives/ /');
}

function clientsOf({ launcher, env }: { launcher: string[]; env: NodeJS.ProcessEnv }) {
  const inside: typeof run = (command, args, options) => {
    const [program = command, ...rest] = [...launcher, command, ...args];
    return run(program, rest, { ...options, env: { ...env, ...options?.env } });
  };
  const docker = (args: readonly string[], options?: RunOptions) => inside('docker', args, options);

  async function loadBaseImage(variant: Parameters<typeof baseImage>[0] = 'minimal') {
    const image = `milena-conformance-base:${variant}`;
    await docker(['import', baseImage(variant), image], SLOW);
    return image;
  }

  async function buildImages(names: string[]) {
    const context = temporaryDirectory('milena-context');
    const serviceOf = (name: string) => (name === 'dev' ? 'cli' : name);
    const base = await loadBaseImage();
    cpSync(join(root, 'docker'), join(context, 'docker'), { recursive: true });
    await buildArchives(join(context, 'archives'), { services: [...new Set(names.map(serviceOf))] });
    for (const name of names) {
      const values = [`APP=${serviceOf(name)}`, `VERSION=${version}`, `BASE=${base}`, `BUILDER=${base}`];
      const args = [...(name === 'dev' ? ['--target', 'dev'] : []), ...values.flatMap((v) => ['--build-arg', v])];
      const options = { ...SLOW, input: dockerfileForPrebuiltArchives(), env: { DOCKER_BUILDKIT: '1' } };
      await docker(['build', '--file', '-', '--tag', `milena-${name}`, ...args, context], options);
    }
  }

  return {
    /** The command line that runs the program after it where the published ports are on 127.0.0.1. */
    launcher,
    /** The variables with which a client finds the engine. */
    env,
    /** Like `run`, with `launcher` and `env`. */
    run: inside,
    docker,

    compose: (args: readonly string[], options?: RunOptions) => inside(dockerCompose(), args, options),
    /** Loads a Debian 12 and returns the name of the image. The variant `systemd` needs 'systemdImage'. */
    loadBaseImage,
    /** Builds `milena-<name>` from docker/Dockerfile and this checkout, for each name: a service, `cli` or `dev`. */
    buildImages,
  };
}

/**
 * Returns the clients of an engine. An engine that this function starts ends, and its files are removed, on `stop()`,
 * when this process ends, or after `lifetimeMs`. The machine's engine retains everything, so a case removes the
 * containers, networks and volumes that it has created.
 */
export async function startDocker({ lifetimeMs }: { lifetimeMs: number }): Promise<DockerEngine> {
  if (machineHasEngine()) return { ...clientsOf({ launcher: [], env: {} }), stop: async () => {} };
  const path = ['bin', 'sbin'].map((name) => join(dockerEngineDirectory(), 'usr', name));
  const script = join(import.meta.dirname, 'docker', 'engine.sh');
  return startInNamespaces({ name: 'docker', script, path, lifetimeMs }, async ({ state, pid }) =>
    clientsOf({
      launcher: ['nsenter', '--target', pid, '--net'],
      env: {
        PATH: [...path, process.env.PATH].join(':'),
        DOCKER_HOST: `unix://${join(state, 'docker.sock')}`,
        DOCKER_CONFIG: join(state, 'client'),
      },
    }),
  );
}
