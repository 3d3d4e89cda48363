// How to run Milena's controller in a migration, and the little that it needs from brokers in ZooKeeper mode.
import { promisify } from 'node:util';
import { Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { formatNode, serverCommand } from '../../conformance/harness/milena-node.ts';
import { capture } from '../../conformance/harness/process.ts';
import { loadSource } from '../../generate/load-source.ts';
import type { MigrationController } from '../migration-load.ts';
import { GrpcCaller } from '../outside/grpc-caller.ts';
import type * as ClusterProtocol from '@milena/cluster-protocol';

const { announceZkBrokerRpc, brokerAdminRpcs }: typeof ClusterProtocol = await loadSource(
  'libs/core/cluster-protocol/src/index.ts',
);

/** Starts the inter-broker listener of all stub brokers. It responds only to the controller's reachability probe. */
export async function startStubListener() {
  const server = new Server();
  const bytes = (value: Buffer) => value;
  server.register(
    brokerAdminRpcs.describeReplicaLogs.method,
    (_: unknown, respond: sendUnaryData<Buffer>) => respond(null, Buffer.alloc(0)),
    bytes,
    bytes,
    'unary',
  );
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  return { port, stop: () => server.forceShutdown() };
}

export const milenaController: MigrationController = {
  name: 'Milena',
  format: (config, clusterId) => formatNode(config, { clusterId }),
  command: serverCommand,
  loadedMessage: 'loaded the metadata from ZooKeeper',
  partitionsIn: (line: string) => Number(capture(/partitions\W+(\d+)/, line)),
  /** Announces the brokers once a second, until the returned function is called. */
  announce(port: number, { id: clusterId, brokers }) {
    const caller = new GrpcCaller({ host: '127.0.0.1', port });
    const timer = setInterval(() => {
      for (const { brokerId, brokerEpoch } of brokers) {
        const request = announceZkBrokerRpc.encodeRequest({ clusterId, brokerId, brokerEpoch });
        void caller.unary(announceZkBrokerRpc.method, request, { timeoutMs: 5_000 });
      }
    }, 1_000);
    return () => clearInterval(timer);
  },
};
