// How to run Milena from its release archives.
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../conformance/harness/process.ts';
import { OPERATOR_ADDRESS } from '../../conformance/harness/hosts/network.ts';
import { waitFor } from '../wait-for.ts';
import type { System } from './cluster.ts';
import type { Node } from './node.ts';
import type { Operator } from './operator.ts';
import { COLLECTOR_PORT } from './trace-collector.ts';

/** Counters of changes that can be too brief for the observer to see, and whether each broker has reported its own. */
const CHANGE_METRICS = [
  'kafka_server_replicamanager_isrshrinks_total',
  'milena_controller_broker_fencings_total',
  'milena_supervised_broker_up',
];
/** What the supervisor logs when a broker has exited. The event `kill-broker` fails if it logs something else. */
const BROKER_EXIT = /^broker (exited|failed and is not restarted);/;

/** The URL of a node's monitoring listener. */
export const monitorOf = ({ host }: Node) => `https://${host.address}:9404`;

/** The variables that starting the object store has put into the runner's environment. */
const storeCredentials = () =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => name.startsWith('AWS_')));

/** All hosts share the unpacked archives, which saves two gigabytes. */
function install(release: Record<string, { home: string }>, node: Node, option: string) {
  const links = join(node.directory, 'opt', 'milena');
  if (!existsSync(links)) {
    mkdirSync(links, { recursive: true });
    for (const name of ['cli', node.service]) symlinkSync(release[name]!.home, join(links, name));
  }
  return run('sh', [join(node.hostDirectory, 'install.sh'), '--prefix', node.directory, option]);
}

/** The operator repeats the command, because another fault of the step may leave the quorum without a majority. */
function rejoinQuorum({ id }: Node, operator: Operator) {
  return waitFor(async () => {
    const args = ['quorum', 'replace-controller', `${id}`, '--timeout', '30s', ...operator.controllerOptions];
    const { code, stderr } = await operator.milena(args, { anyExit: true });
    return code === 0 ? undefined : `controller ${id} is not replaced: ${stderr}`;
  });
}

function readLogLine(line: string) {
  try {
    const {
      time: _time,
      service: _service,
      node_id: _id,
      level,
      msg,
      ...fields
    }: { level: string; msg: string; [field: string]: unknown } = JSON.parse(line);
    if (!['warn', 'error'].includes(level)) return {};
    return { warning: `${msg} ${JSON.stringify(fields)}`, isBrokerExit: BROKER_EXIT.test(msg) };
  } catch {
    // Only a crash or a fatal error prints anything but JSON.
    return { warning: line };
  }
}

/** @param release The unpacked archives, by service. */
export const milenaSystem = (
  release: Record<string, { home: string; command: string }>,
  brokersPerMachine: number,
): System => ({
  name: 'Milena',
  roles: ['controller', 'broker', 'gateway', 'shim', 'registry'],
  isMilena: true,
  brokersPerMachine,
  install: (node, option) => install(release, node, option),
  rejoinQuorum,
  commandOf: ({ service, directory }) => ({
    argv: [release[service]!.command, '--config', join(directory, 'etc', 'milena', service, 'server.properties')],
    env: { OTEL_EXPORTER_OTLP_ENDPOINT: `http://${OPERATOR_ADDRESS}:${COLLECTOR_PORT}`, ...storeCredentials() },
  }),
  readLogLine,
  async whyNotReady(node, operator) {
    const response = await operator.request(`${monitorOf(node)}/readyz?isr=true`).catch((error: Error) => ({
      status: 0,
      text: error.message,
    }));
    return response.status === 200 ? undefined : response.text.trim();
  },
  async changeCounters(node, operator) {
    const { text } = await operator.request(`${monitorOf(node)}/metrics`);
    return text.split('\n').filter((line) => CHANGE_METRICS.some((name) => line.startsWith(name)));
  },
});
