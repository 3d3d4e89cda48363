import { inconclusiveRestartCheck } from '@milena/controller';
import {
  runConfiguredService,
  type ConfiguredService,
  type MonitoredNode,
  type ServiceParts,
} from '@milena/service-process';
import { createBrokerProcess, type BrokerProcess } from '../broker-process';
import { ExitError, INVALID_CONFIG_EXIT_CODE } from './exit-error';
import type { BrokerMessage, BrokerRequest, BrokerResponses, SupervisorMessage } from './supervisor-messages';

/** Runs a broker as the child of a supervisor, which it serves over the IPC channel in place of a monitoring endpoint. */
export function runSupervisedBroker(options: ConfiguredService): void {
  const { supervisedIds } = options.config;
  let broker: BrokerProcess | undefined;

  async function respond(request: BrokerRequest, node: MonitoredNode): Promise<BrokerResponses[BrokerRequest['type']]> {
    if (request.type === 'metrics') return node.metricTexts(request.names);
    if (request.type === 'restartCheck')
      return broker?.checkRestart() ?? inconclusiveRestartCheck(supervisedIds, 'the brokers are not formatted yet');
    const isDecommissioned = (await broker?.isDecommissioned()) ?? false;
    return { whyNotReady: node.whyNotReady(), whyNotInSync: node.whyNotInSync(), isDecommissioned };
  }

  function serveSupervisor(node: MonitoredNode): Pick<MonitoredNode, 'start' | 'stop'> {
    if (process.send === undefined)
      throw new ExitError(INVALID_CONFIG_EXIT_CODE, 'broker.supervised.ids: only a supervisor may set this config');
    // The watchdog does the same, unless it is missing. A controlled shutdown would keep a new supervisor from starting.
    const die = (): void => void process.kill(process.pid, 'SIGKILL');
    if (!process.connected) die();
    process.on('disconnect', die);
    process.on('message', ({ id, request }: SupervisorMessage) => {
      const reply = (response: unknown): void => send({ type: 'response', id, response });
      respond(request, node).then(reply, () => reply(undefined));
    });
    return {
      async start() {
        send({ type: 'loaded' });
        await node.start();
        send({ type: 'serving' });
      },
      stop: (onProgress) => node.stop(onProgress),
    };
  }

  // The supervisor formats the log lines.
  const logging = { pretty: false, environment: { ...options.environment, MILENA_LOG_FORMAT: 'json' } };
  const create = (parts: ServiceParts) => (broker = createBrokerProcess(parts));
  runConfiguredService({ ...options, ...logging, create }, serveSupervisor);
}

function send(message: BrokerMessage): void {
  process.send?.(message, () => undefined);
}
