// A real Prometheus with the configuration and the alert rules of docker/monitoring.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { root } from './cluster.ts';
import { prometheusProgram } from './prerequisites.ts';
import { expect, until } from './process.ts';
import { freeAddress } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** The `data` of a response of Prometheus' HTTP API, by path. */
interface ApiData {
  query: { result: { metric: Record<string, string>; value: [time: number, value: string] }[] };
  rules: {
    groups: {
      rules: {
        name: string;
        query: string;
        health: string;
        state?: string;
        lastError?: string;
        labels: Record<string, string>;
      }[];
    }[];
  };
}

/** Path of a file in docker/monitoring. */
export const monitoringFile = (...path: string[]) => join(root, 'docker', 'monitoring', ...path);

/**
 * Starts Prometheus with `jobs` as its `scrape_configs`. `api(path, parameters)` resolves to the `data` of a response
 * of its HTTP API, and throws on an error.
 */
export async function startPrometheus(jobs: readonly object[]) {
  const directory = temporaryDirectory('milena-prometheus');
  const shipped: { rule_files: string[] } = parse(
    readFileSync(monitoringFile('prometheus', 'prometheus.yaml'), 'utf8'),
  );
  const config = {
    global: { scrape_interval: '2s', evaluation_interval: '2s' },
    rule_files: shipped.rule_files.map((name) => monitoringFile('prometheus', name)),
    scrape_configs: jobs,
  };
  const configFile = join(directory, 'prometheus.yaml');
  const address = await freeAddress();
  writeFileSync(configFile, stringify(config));
  const flags = [
    `--config.file=${configFile}`,
    `--storage.tsdb.path=${directory}/data`,
    `--web.listen-address=${address}`,
  ];
  const server = spawn(prometheusProgram('prometheus'), flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  const closed = once(server, 'close');
  let log = '';
  server.stderr.on('data', (chunk) => (log = `${log}${chunk}`.slice(-2_000)));

  async function api<Path extends keyof ApiData>(path: Path, parameters: Record<string, string> = {}) {
    const url = `http://${address}/api/v1/${path}?${new URLSearchParams(parameters)}`;
    const body: { status: string; error?: string; data: ApiData[Path] } = JSON.parse(
      await (await fetch(url, { signal: AbortSignal.timeout(30_000) })).text(),
    );
    expect(body.status === 'success', `${path} ${JSON.stringify(parameters)}: ${body.error}`);
    return body.data;
  }

  async function stop() {
    server.kill('SIGKILL');
    await closed;
    rmSync(directory, { recursive: true, force: true });
  }

  await until('Prometheus to start', 30_000, () => api('query', { query: 'up' }).catch(() => undefined)).catch(
    async (error: Error) => {
      await stop();
      throw new Error(`${error.message}\n${log}`);
    },
  );
  return { api, stop };
}
