import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { CommandFailure } from '@milena/cli-runtime';
import { clientSecurity } from '@milena/cli-runtime/kafka';
import { isReachableHost, withoutForeignVariables } from '@milena/config';
import { parseEndpoint } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { sizeThreadPool } from '@milena/platform-node';
import type { Seed } from '@milena/seed';
import { runService, shutdownStallTimeoutMs } from '@milena/telemetry';
import { awaitReady } from './await-ready';
import { banner } from './banner';
import { commandLine } from './command-line';
import { createSeedTopics } from './create-seed-topics';
import { startDemo, type DemoChild } from './demo-child';
import type { DevCluster } from './dev-cluster';
import { DEV_KINDS } from './dev-kinds';
import { layOutCluster } from './dev-layout';
import { isExposed } from './dev-listeners';
import { writeNodeConfigs, type DevNode } from './dev-node';
import type { DevOptions } from './dev-options';
import { secureCluster } from './dev-security';
import { formatNodes } from './format-nodes';
import { addressesOf, readyLine } from './ready-line';
import { registerSeedSchemas } from './register-seed-schemas';
import type { WaitLimits } from './until';
import { devRemoteDirectory } from './dev-tiered-storage';

const READY_WITHIN_MS = 60_000;

/** `milena dev`: runs a development cluster until it receives a stop signal. */
export function runDev(given: DevOptions, seed: Seed, shell: NodeJS.ProcessEnv): void {
  const options = effectiveOptions(given, seed);
  const environment = withoutForeignVariables({ ...seed.env, ...shell });
  const began = performance.now();
  // Formatting the nodes already starts the pool.
  const metadataLogs = DEV_KINDS.reduce((sum, { group }) => sum + options[group], 0);
  if (runsInOneProcess(options)) sizeThreadPool({ logDirectories: options.brokers, metadataLogs });
  const aborted = new AbortController();
  const limits = { withinMs: READY_WITHIN_MS, signal: aborted.signal };
  let cluster: DevCluster | undefined;
  let demo: DemoChild | undefined;

  async function start(): Promise<void> {
    const startMirror = await mirrorStarter(options);
    const state = await layOutCluster(options);
    const secured = await secureCluster(state, options);
    const nodes = writeNodeConfigs(state, options, environment, secured);
    await formatNodes(state, nodes, secured?.adminRecords());
    aborted.signal.throwIfAborted();
    cluster = await startCluster(nodes, options, environment);
    const as = (who: string) => clientSecurity({ commandConfig: secured?.path(`${who}.properties`) });
    // A registry is ready last, because it needs a broker first. A person cannot use it before then, but a script can.
    const needsRegistry = options.json || seed.schemas.length > 0;
    const awaited = cluster.processes.filter(({ role }) => needsRegistry || role !== 'registry');
    const ready = awaitReady({ ...cluster, processes: awaited }, limits, {
      admin: as('admin'),
      operator: as('operator'),
    });
    await Promise.race([ready, cluster.failed]);
    await applySeed(seed, nodes, secured?.path('admin.properties'), limits);
    const readyAfterMs = performance.now() - began;
    const mirror = await startMirror?.({
      adminServer: addressesOf(nodes).admin,
      commandConfig: secured?.path('admin.properties'),
    });
    const { processes } = cluster;
    if (options.demo) demo = startDemo(localBootstrap(nodes));
    process.stdout.write(
      options.json
        ? readyLine(processes)
        : banner(processes, {
            ...options,
            milena: commandWord(environment),
            readyAfterMs,
            isOpen: isExposed(options) && secured === undefined,
            mirror,
            security: secured?.path(''),
          }),
    );
  }

  async function stop(onProgress: () => void): Promise<void> {
    aborted.abort();
    await demo?.stop();
    await cluster?.stop(onProgress);
  }

  const service = {
    stop,
    start: () =>
      start().catch(async (error: unknown) => {
        if (!aborted.signal.aborted) await stop(() => undefined);
        throw error;
      }),
  };
  runService(() => service, {
    name: 'milena',
    logger: silentLogger,
    stallTimeoutMs: shutdownStallTimeoutMs({ isBroker: true, level: 2 }),
    hangup: 'stops',
  });
}

function effectiveOptions(given: DevOptions, { schemas, config, developmentDefaults }: Seed) {
  if (schemas.length > 0 && given.registries === 0)
    throw new CommandFailure(2, 'the seed file has schemas, which need a schema registry; remove --registries 0');
  return {
    ...given,
    config,
    developmentDefaults,
    // A broker without tiered storage could not start with the tiered topics of an earlier run.
    tiered: given.tiered || existsSync(devRemoteDirectory(given.data)),
    advertise: given.advertise ?? (isReachableHost(given.listen ?? 'localhost') ? undefined : hostname()),
  };
}

/** The brokers' inter-broker listeners, because this machine may not reach the host that they advertise to clients. */
function localBootstrap(nodes: readonly DevNode[]): string {
  return nodes.flatMap(({ listeners }) => listeners['INTERNAL'] ?? []).join(',');
}

async function applySeed(
  { topics, schemas }: Seed,
  nodes: readonly DevNode[],
  commandConfig: string | undefined,
  limits: WaitLimits,
): Promise<void> {
  const { bootstrap, registry } = addressesOf(nodes);
  // In a secured cluster, only services may use the inter-broker listener.
  const bootstrapServer = commandConfig === undefined ? localBootstrap(nodes) : bootstrap;
  await createSeedTopics(topics, { bootstrapServer, commandConfig, expectsBrokers: false }, limits);
  const endpoint = parseEndpoint(registry.split(',')[0] ?? '');
  if (endpoint !== undefined) await registerSeedSchemas(schemas, endpoint, clientSecurity({ commandConfig }));
}

/** Loads the code of `--mirror` only if one of its options is given, because the gRPC client would delay every start. */
async function mirrorStarter(options: DevOptions) {
  const { mirror, topics, since, sourceConfig } = options;
  if ([mirror, topics, since, sourceConfig].every((each) => each === undefined)) return undefined;
  return (await import('./dev-mirror.js')).prepareMirror(options);
}

/** Returns the shell command that runs this CLI in the way it was started: through npm or directly. */
function commandWord(environment: NodeJS.ProcessEnv): string {
  if (environment['npm_lifecycle_event'] !== undefined) return 'npm run --silent milena --';
  return commandLine([process.execPath, process.argv[1] ?? 'milena']);
}

function runsInOneProcess(options: DevOptions): boolean {
  return DEV_KINDS.every(({ group }) => options[group] <= 1);
}

async function startCluster(
  nodes: readonly DevNode[],
  options: DevOptions,
  environment: NodeJS.ProcessEnv,
): Promise<DevCluster> {
  // Log only warnings next to the banner, and the full info log with --json.
  const logLevel = environment['MILENA_LOG_LEVEL'] ?? (options.json ? 'info' : 'warn');
  const env = { ...environment, MILENA_LOG_LEVEL: logLevel };
  if (runsInOneProcess(options)) {
    const { startLocalCluster } = await import('./local-cluster.js');
    return startLocalCluster(nodes, env);
  }
  const { startSpawnedCluster } = await import('./spawned-cluster.js');
  return startSpawnedCluster(nodes, env);
}
