import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { identifyBroker } from '@milena/broker-process';
import { CommandFailure } from '@milena/cli-runtime';
import { propertiesText } from '@milena/config';
import { endpointText } from '@milena/model';
import { sizeThreadPool } from '@milena/platform-node';
import { runConfiguredService, type ServiceParts } from '@milena/service-process';
import type { Service } from '@milena/telemetry';
import { createNodeService } from '../commands/server/node-service';
import { createSeedTopics, type SeedTarget } from '../dev/create-seed-topics';
import { locally } from '../dev/dev-listeners';
import { registerSeedSchemas } from '../dev/register-seed-schemas';
import { until } from '../dev/until';
import { containerBanner } from './container-banner';
import { writeContainerState } from './container-state';
import { formatContainer, prepareContainer, type PreparedContainer } from './prepare-container';

const SEED_WITHIN_MS = 60_000;

/** Runs the node of the development image until it receives a stop signal. */
export async function runContainer(variables: NodeJS.ProcessEnv): Promise<void> {
  const prepared = await prepareContainer(variables);
  const { config, warnings, seed } = prepared;
  const hasSeed = seed.topics.length + seed.schemas.length > 0;
  writeContainerState(variables, hasSeed ? 'seeding' : 'starting');
  // Formatting already starts the pool.
  sizeThreadPool({ logDirectories: config.dataDirs.length, metadataLogs: 1 });
  await formatContainer(prepared, variables);
  const create = (parts: ServiceParts): Service => {
    const node = createNodeService(parts);
    const stopped = new AbortController();
    const { signal } = stopped;
    return {
      isReady: () => node.isReady(),
      whyNotReady: () => node.whyNotReady(),
      whyNotInSync: node.whyNotInSync?.bind(node),
      checkRestart: node.checkRestart?.bind(node),
      async start() {
        await node.start();
        // The other containers of the cluster may start at any later time.
        await until('the node', { withinMs: Infinity, signal }, () => Promise.resolve(node.isReady() || undefined));
        if (hasSeed) await applySeed(prepared, signal);
        writeContainerState(variables, 'ready');
        process.stdout.write(containerBanner(parts.config, performance.now()));
      },
      stop(onProgress) {
        stopped.abort();
        return node.stop(onProgress);
      },
    };
  };
  const environment = { MILENA_LOG_LEVEL: 'warn', ...prepared.environment };
  const configured = { service: 'milena', config, warnings, pretty: true, environment };
  runConfiguredService({ ...configured, create, identify: identifyBroker }, undefined);
}

async function applySeed(prepared: PreparedContainer, signal: AbortSignal): Promise<void> {
  const { config, seed } = prepared;
  if (seed.topics.length > 0)
    await createSeedTopics(seed.topics, seedTarget(prepared), { withinMs: SEED_WITHIN_MS, signal }).catch(explain);
  const registry = config.endpoints.registry?.http;
  if (registry !== undefined) await registerSeedSchemas(seed.schemas, locally(registry), {});
  else if (seed.schemas.length > 0) throw new CommandFailure(2, 'a broker in ZooKeeper mode cannot register schemas');
}

/** The advice of the CLI for an unreachable broker does not apply to a container's own. */
function explain(cause: unknown): never {
  if (!(cause instanceof CommandFailure) || !cause.message.startsWith('cannot connect')) throw cause;
  const advice = 'the container must reach the advertised address of its inter-broker listener';
  throw new CommandFailure(1, `failed to write the initial records: ${cause.message.split(';')[0]}; ${advice}`, {
    cause,
  });
}

/** Chooses a listener that this process can use. The brokers' own comes first, because ACLs must allow its user. */
function seedTarget({ config, login, isStandalone }: PreparedContainer): SeedTarget {
  const { peer, clients } = config.listeners;
  const usable = [...(peer === undefined ? [] : [peer]), ...clients].find(
    ({ securityProtocol }) =>
      securityProtocol === 'PLAINTEXT' || (securityProtocol === 'SASL_PLAINTEXT' && login !== undefined),
  );
  if (usable === undefined) {
    const needed = 'a broker with a PLAINTEXT listener, or with SASL_PLAINTEXT and a username in its JAAS file';
    throw new CommandFailure(2, `creating topics at startup needs ${needed}`);
  }
  const commandConfig = usable.securityProtocol === 'PLAINTEXT' ? undefined : login && loginFile(login);
  return { bootstrapServer: endpointText(locally(usable.bind)), commandConfig, expectsBrokers: !isStandalone };
}

function loginFile({ mechanism, module }: NonNullable<PreparedContainer['login']>): string {
  const path = join(mkdtempSync(join(tmpdir(), 'milena-')), 'client.properties');
  const keys = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': mechanism, 'sasl.jaas.config': module };
  writeFileSync(path, propertiesText(keys));
  return path;
}
