// `npm run jaeger-demo`: runs Jaeger and a temporary cluster that exports to it, and prints links to the first traces.
import assert from 'node:assert';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { buildIfChanged, milena } from '../build/if-changed.ts';
import { until } from '../conformance/harness/process.ts';
import { temporaryDirectory } from '../conformance/harness/temporary-directory.ts';
import { launchJaeger, type Jaeger } from '../conformance/harness/tracing/jaeger.ts';
import { exportTo } from '../conformance/harness/tracing/traced-cluster.ts';
import { findJaeger } from './find-jaeger.ts';
import { createTopic, produce, quorumLeader, SEARCHES, TOPIC } from './first-traces.ts';
import type { ReadyLine } from '../../apps/milena/src/dev/ready-line.ts';

const TRACE_WITHIN_MS = 10_000;
const USAGE = `Usage: npm run jaeger-demo -- [options]

  --jaeger PATH   the Jaeger executable, v2 or v1 (default: from the PATH, else in Docker, else compiled)
  --ui-port N     the port of Jaeger's UI (default: 16686)
  --any-port      the cluster listens on free ports instead of the default ports`;

async function checkPort(port: number) {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
    const problem = error.code === 'EADDRINUSE' ? `port ${port} is in use` : error.message;
    throw new Error(`${problem} (Jaeger's UI); stop the process that uses it, or choose another port with --ui-port`);
  });
  await once(server.close(), 'close');
}

/** Returns the URL of a trace that matches the search, or that of the search page if none has arrived in time. */
async function linkTo(jaeger: Jaeger, search: (typeof SEARCHES)[string]) {
  const first = async () => (await jaeger.find(search.role, search.operation, search.tags))[0];
  return until(search.operation, TRACE_WITHIN_MS, first).then(
    (spans) => `${jaeger.url}/trace/${spans[0]?.traceId}`,
    () => `${jaeger.url}/search`,
  );
}

async function banner(jaeger: Jaeger, ready: ReadyLine) {
  await createTopic(ready.http);
  await produce(ready.bootstrap);
  const links = await Promise.all(
    Object.entries(SEARCHES).map(async ([name, search]) => `  ${name.padEnd(14)}${await linkTo(jaeger, search)}`),
  );
  const controllers = ready.processes.filter(({ role }) => role === 'controller');
  const leaderId = await quorumLeader(ready.http);
  const quorum = controllers.map(({ listeners }) => listeners.CONTROLLER).join(',');
  return `
Milena and Jaeger are ready. Ctrl-C stops both, and deletes the data and the traces.

  Jaeger        ${jaeger.url}
  web console   http://${ready.http}/
  Kafka         ${ready.bootstrap}
  admin, HTTP   http://${ready.http}
  schemas       http://${ready.registry}
  ZooKeeper     ${ready.zookeeper}

First traces:
${links.join('\n')}

Try:
  echo hello | npm run --silent milena -- produce ${TOPIC} --bootstrap-server ${ready.bootstrap.split(',')[0]}
  npm run --silent milena -- quorum describe --bootstrap-controller ${quorum}

To trace a failover, kill the leader of the quorum, which is now controller ${leaderId}:
${controllers.map(({ id, pid }) => `  kill -9 ${pid}   # controller ${id}${id === leaderId ? ', the leader' : ''}`).join('\n')}
`;
}

/** Runs `milena dev` until it exits or `signal` aborts, and returns its exit code. */
async function runCluster(jaeger: Jaeger, flags: string[], signal: AbortSignal) {
  const data = temporaryDirectory('milena-jaeger-demo');
  const args = [milena, 'dev', '--json', '--controllers', '3', '--brokers', '3', '--data', data, ...flags];
  // The IPC channel stops the cluster if this process is killed.
  const dev = spawn(process.execPath, args, {
    env: {
      MILENA_LOG_LEVEL: 'warn',
      ...process.env,
      ...exportTo(jaeger),
      KAFKA_ADMIN_TRACE_URL_TEMPLATE: `${jaeger.url}/trace/{trace_id}`,
    },
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  const exited = once(dev, 'exit');
  signal.addEventListener('abort', () => dev.kill());
  try {
    assert(dev.stdout !== null);
    const shown = once(createInterface(dev.stdout), 'line')
      .then(([line = '']: string[]) => banner(jaeger, JSON.parse(line)))
      .then((text) => signal.aborted || console.log(text));
    await Promise.race([shown, exited]).catch((error: Error) => {
      if (signal.aborted) return;
      dev.kill();
      throw error;
    });
    const [code]: (number | null)[] = await exited;
    return code ?? (signal.aborted ? 0 : 1);
  } finally {
    await exited;
  }
}

async function main() {
  const { values } = parseArgs({
    options: {
      jaeger: { type: 'string' },
      'ui-port': { type: 'string', default: '16686' },
      'any-port': { type: 'boolean' },
      help: { type: 'boolean', short: 'h' },
    },
  });
  if (values.help) {
    console.log(USAGE);
    return 0;
  }
  const uiPort = Number(values['ui-port']);
  await checkPort(uiPort);
  // npm runs scripts in the root of the repository, and passes the caller's directory in INIT_CWD.
  const found = values.jaeger ? { binary: resolve(process.env.INIT_CWD ?? '', values.jaeger) } : await findJaeger();
  buildIfChanged();
  const stopping = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => stopping.abort());
  const jaeger = await launchJaeger({ ...found, uiPort });
  try {
    if (stopping.signal.aborted) return 0;
    return await runCluster(jaeger, values['any-port'] ? ['--any-port'] : [], stopping.signal);
  } finally {
    jaeger.kill();
  }
}

process.exit(await main().catch((error: Error) => (console.error(`milena: ${error.message}`), 1)));
