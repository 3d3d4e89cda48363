// Karapace, Aiven's open-source schema registry, as a reference. It is on no package index, so the caller provides it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, until, withDetails } from './process.ts';
import { reservePort } from './properties.ts';

interface Health {
  status: { schema_registry_ready: boolean };
  karapace_version: string;
}

/**
 * Starts the command in `CONFORMANCE_KARAPACE` on a topic of a plaintext cluster. It logs only warnings, because its
 * default is a line for each request and each record.
 */
export async function startKarapace({ bootstrap, topic }: { bootstrap: string; topic: string }) {
  const [command, ...args] = (process.env.CONFORMANCE_KARAPACE ?? '').trim().split(/\s+/);
  const port = await reservePort();
  const env = {
    ...process.env,
    KARAPACE_KARAPACE_REGISTRY: 'true',
    KARAPACE_BOOTSTRAP_URI: bootstrap,
    KARAPACE_TOPIC_NAME: topic,
    // A new group does not wait for the session of an earlier process.
    KARAPACE_GROUP_ID: `karapace-${port}`,
    KARAPACE_PORT: `${port}`,
    KARAPACE_ADVERTISED_HOSTNAME: '127.0.0.1',
    KARAPACE_LOG_LEVEL: 'WARNING',
    KARAPACE_WAITING_TIME_BEFORE_ACTING_AS_MASTER_MS: '100',
  };
  const child = spawn(command!, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  let log = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (log = `${log}${chunk}`.slice(-4000)));
  await once(child, 'spawn');
  const exited = once(child, 'exit');
  const url = `http://127.0.0.1:${port}`;
  const stop = async () => {
    child.kill('SIGKILL');
    await exited;
  };
  /** Polls a path until its JSON body satisfies `isDone`. Stops Karapace if that fails. */
  const waitFor = <Body>(path: string, isDone: (body: Body) => boolean) =>
    until<Body>(`Karapace's ${path}`, 180_000, async () => {
      expect(child.exitCode === null, `Karapace exited with code ${child.exitCode}`);
      const response = await fetch(`${url}${path}`).catch(() => undefined);
      const text = await response?.text();
      const body: Body | false = response?.ok === true && JSON.parse(text ?? '');
      return body !== false && isDone(body) && body;
    }).catch(async (error) => {
      await stop();
      throw withDetails(error, log);
    });
  const health = await waitFor<Health>('/_health', ({ status }) => status.schema_registry_ready);
  return {
    url,
    pid: Number(child.pid),
    version: health.karapace_version,
    stop,
    /** Resolves when Karapace has elected itself and accepts writes. */
    isWritable: () => waitFor<{ master_available: boolean }>('/master_available', (body) => body.master_available),
  };
}
