// How to run Milena from its release archives.
import { join } from 'node:path';
import { OPERATOR_ADDRESS } from '../hosts/network.mjs';
import { COLLECTOR_PORT } from './trace-collector.mjs';

const SERVICES = {
  controller: 'controller-quorum',
  broker: 'broker',
  gateway: 'admin-gateway',
  shim: 'zookeeper-shim',
};
/** Counters of changes that can be too brief for the observer to see. */
const CHANGE_COUNTERS = /^(kafka_server_replicamanager_isrshrinks_total|milena_controller_broker_fencings_total)\b.*/gm;

const monitorOf = ({ host }) => `https://${host.address}:9404`;

function listenersOf({ role, host: { address } }) {
  const monitor = { 'monitor.listeners': `HTTP://${address}:9404` };
  if (role === 'gateway') return { ...monitor, 'admin.listeners': `GRPC://${address}:9644,HTTP://${address}:8080` };
  if (role !== 'shim') return monitor;
  return {
    ...monitor,
    'zookeeper.listeners': `ZOOKEEPER://${address}:2181,GRPC://${address}:9095`,
    'listener.name.zookeeper.ssl.client.auth': 'required',
  };
}

function readLogLine(line) {
  try {
    const { time: _time, service: _service, node_id: _id, level, msg, ...fields } = JSON.parse(line);
    return ['warn', 'error'].includes(level) ? { warning: `${msg} ${JSON.stringify(fields)}` } : {};
  } catch {
    // Only a crash or a fatal error prints anything but JSON.
    return { warning: line };
  }
}

/**
 * @param {Record<string, { command: string }>} release The unpacked archives, by service.
 * @returns {import('./cluster.mjs').System}
 */
export const milenaSystem = (release) => ({
  name: 'Milena',
  roles: Object.keys(SERVICES),
  isMilena: true,
  propertiesOf: (node) => ({ ...listenersOf(node), 'audit.log.file': join(node.directory, 'audit.log') }),
  formatCommand: [release.cli.command, 'storage', 'format'],
  commandOf: (node) => ({
    argv: [release[SERVICES[node.role]].command, '--config', node.configFile],
    env: { OTEL_EXPORTER_OTLP_ENDPOINT: `http://${OPERATOR_ADDRESS}:${COLLECTOR_PORT}` },
  }),
  readLogLine,
  async whyNotReady(node, operator) {
    const response = await operator.request(`${monitorOf(node)}/readyz?isr=true`).catch((error) => ({
      status: 0,
      text: error.message,
    }));
    return response.status === 200 ? undefined : response.text.trim();
  },
  async changeCounters(node, operator) {
    const { text } = await operator.request(`${monitorOf(node)}/metrics`);
    return text.match(CHANGE_COUNTERS) ?? [];
  },
});
