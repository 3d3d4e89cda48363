import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { startDocker, type DockerEngine } from '../harness/docker.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { expect, until, type RunOptions } from '../harness/process.ts';

export const title = "the development image runs the README's commands, and stands in for three images of Kafka";
export const needs = ['docker', 'baseImage', 'kcat'];
export const tier = 'full';
export const timeoutMs = 900_000;
export const isAlone = true;
export const covers = ['docker/Dockerfile', 'docker/dev/'];

const SLOW = { timeoutMs: 120_000 };
const saslOf = (mechanism: string, password = 'alice-secret') => [
  'security.protocol=SASL_PLAINTEXT',
  `sasl.mechanism=${mechanism}`,
  'sasl.username=alice',
  `sasl.password=${password}`,
];
/** By file of harness/compose: the settings of a client, and whether an init container creates the topic. */
const COMPOSE_FILES = {
  'apache-sasl': { client: saslOf('PLAIN'), hasInit: false },
  bitnami: { client: saslOf('SCRAM-SHA-256'), hasInit: true },
  confluent: { client: [], hasInit: true },
};

async function followReadme(engine: DockerEngine, note: Note) {
  const block = codeBlocks('../README.md', 'sh').find((each) => each.includes('docker run')) ?? '';
  // The harness has built the image, from archives.
  const script = block.replace(/^docker build .*\n/, '');
  try {
    const { stdout } = await engine.run('bash', ['-ec', script], SLOW);
    expect(stdout.endsWith('\nhello\n'), `the README's commands printed: ${stdout}`);
    const banner = (await engine.docker(['logs', 'kafka'])).stdout;
    expect(banner.includes('no authentication'), `the banner is: ${banner}`);
    const health = ['inspect', '--format', '{{.State.Health.Status}}', 'kafka'];
    await until(
      'the container to be healthy',
      30_000,
      async () => (await engine.docker(health)).stdout === 'healthy\n',
    );
    const page = await engine.run(process.execPath, [
      '-e',
      "fetch('http://127.0.0.1:8080/', { headers: { accept: 'text/html' } }).then((r) => console.log(r.status))",
    ]);
    expect(page.stdout === '200\n', `the console responded with ${page.stdout}`);
    const tool = ['run', '--rm', '--network', 'demo', 'milena-dev'];
    await engine.docker([...tool, 'cub', 'sr-ready', 'kafka', '8081', '10'], SLOW);
    note(`${/ready after \d+ ms/.exec(banner)}`);
  } finally {
    await engine.docker(['rm', '--force', 'kafka'], { anyExit: true });
    await engine.docker(['network', 'rm', 'demo'], { anyExit: true });
  }
}

async function carryRecord(
  engine: DockerEngine,
  name: string,
  { client, hasInit }: { client: string[]; hasInit: boolean },
) {
  const file = join(import.meta.dirname, '..', 'harness', 'compose', `${name}.yaml`);
  const compose = (...args: string[]) =>
    engine.compose(['--project-name', `milena-${name}`, '--file', file, ...args], SLOW);
  const kcat = (settings: string[], args: string[], options?: RunOptions) =>
    engine.run('kcat', ['-b', '127.0.0.1:9092', ...settings.flatMap((each) => ['-X', each]), ...args], {
      ...SLOW,
      ...options,
    });
  async function up() {
    await compose(
      'up',
      '--detach',
      '--wait',
      ...(name === 'confluent' ? ['controller', 'kafka', 'second'] : ['kafka']),
    );
    if (hasInit) await compose('run', '--rm', '--no-TTY', 'init');
  }
  try {
    await up();
    await kcat(client, ['-P', '-t', 'orders'], { input: 'first\n' });
    if (client.length > 0) {
      const wrong = await kcat(saslOf('PLAIN', 'wrong'), ['-L', '-m', '2'], { anyExit: true });
      expect(wrong.code !== 0, `${name}: the broker accepted a wrong password`);
    }
    await compose('down');
    await up();
    const { stdout } = await kcat(client, ['-C', '-t', 'orders', '-e', '-q']);
    expect(stdout === 'first\n', `${name}: after down and up, the topic has: ${stdout}`);
  } finally {
    await compose('down', '--volumes');
  }
}

export async function run(note: Note) {
  const engine = await startDocker({ lifetimeMs: timeoutMs });
  try {
    await engine.buildImages(['dev']);
    await followReadme(engine, note);
    for (const [name, expected] of Object.entries(COMPOSE_FILES)) await carryRecord(engine, name, expected);
  } finally {
    await engine.stop();
  }
}
