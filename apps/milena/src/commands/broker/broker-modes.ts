import { CommandFailure, type OutputFormat } from '@milena/cli-runtime';
import { printMessages, type GatewayClient } from '@milena/cli-runtime/gateway';
import { AdminBrokerMode, AdminBrokerSchema, BrokerService, type AdminBroker } from '@milena/proto';

export async function getBroker(gateway: GatewayClient, id: number): Promise<AdminBroker> {
  const { broker } = await gateway.client(BrokerService).getBroker({ name: `brokers/${id}` });
  if (broker === undefined) throw new CommandFailure(1, `the gateway did not describe broker ${id}`);
  return broker;
}

/** Prints brokers. The table shows their modes and what they still hold. */
export function printBrokerModes(format: OutputFormat, brokers: readonly AdminBroker[]): Promise<void> {
  return printMessages(format, AdminBrokerSchema, brokers, [
    { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
    { heading: 'MODE', cell: ({ mode }) => AdminBrokerMode[mode].toLowerCase() },
    { heading: 'REPLICAS', cell: ({ replicaCount }) => replicaCount },
    { heading: 'LEADERS', cell: ({ leaderCount }) => leaderCount },
    { heading: 'STALLED', cell: ({ decommission }) => decommission?.stallReason || '-' },
  ]);
}
