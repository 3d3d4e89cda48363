// A real Prometheus with the configuration and the alert rules of docker/monitoring.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { root } from './cluster.ts';
import { prometheusProgram } from './prerequisites.ts';
import { expect, until } from './process.ts';
import { reservePort } from './properties.ts';

/** Path of a file in docker/monitoring. */
export const monitoringFile = (...path: string[]) => join(root, 'docker', 'monitoring', ...path);

/**
 * Starts Prometheus with `jobs` as its `scrape_configs`. `api(path, parameters)` resolves to the `data` of a response
 * of its HTTP API, and throws on an error.
 */
export async function startPrometheus(jobs) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-prometheus-'));
  const shipped = parse(readFileSync(monitoringFile('prometheus', 'prometheus.yaml'), 'utf8'));
  const config = {
    global: { scrape_interval: '2s', evaluation_interval: '2s' },
    rule_files: shipped.rule_files.map((name) => monitoringFile('prometheus', name)),
    scrape_configs: jobs,
  };
  const configFile = join(directory, 'prometheus.yaml');
  const address = `127.0.0.1:${await reservePort()}`;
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

  async function api(path: string, parameters = {}) {
    const url = `http://${address}/api/v1/${path}?${new URLSearchParams(parameters)}`;
    const body = JSON.parse(await (await fetch(url, { signal: AbortSignal.timeout(30_000) })).text());
    expect(body.status === 'success', `${path} ${JSON.stringify(parameters)}: ${body.error}`);
    return body.data;
  }

  async function stop() {
    server.kill('SIGKILL');
    await closed;
    rmSync(directory, { recursive: true, force: true });
  }

  await until('Prometheus to start', 30_000, () => api('query', { query: 'up' }).catch(() => undefined)).catch(
    async (error) => {
      await stop();
      throw new Error(`${error.message}\n${log}`);
    },
  );
  return { api, stop };
}
