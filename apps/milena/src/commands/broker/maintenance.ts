import { CommandFailure, type GatewayOptions } from '@milena/cli-runtime';
import { withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import { BrokerService, type Broker } from '@milena/proto/admin/broker';
import { followProgress } from '../balancing/follow-progress';
import { getBroker, printBrokerModes } from './broker-modes';

export interface MaintenanceOptions extends GatewayOptions {
  readonly wait?: true;
  readonly off?: true;
}

/** `milena broker maintenance`. */
export async function maintenance(id: number, options: MaintenanceOptions): Promise<void> {
  const broker = await withGateway(options, async (gateway) => {
    const client = gateway.client(BrokerService);
    const request = { name: `brokers/${id}` };
    await (options.off ? client.endBrokerMaintenance(request) : client.startBrokerMaintenance(request));
    return await (options.wait ? awaitTransfer(gateway, id) : getBroker(gateway, id));
  });
  await printBrokerModes(options.output, [broker]);
  if (!options.wait || broker.leaderCount === 0) return;
  throw new CommandFailure(
    1,
    `broker ${id} is in maintenance mode but still leads ${broker.leaderCount} partition(s) that no other broker can ` +
      'lead; they may go offline if it stops',
  );
}

function awaitTransfer(gateway: GatewayClient, id: number): Promise<Broker> {
  let most = 1;
  return followProgress(async () => {
    const broker = await getBroker(gateway, id);
    if (broker.maintenance === undefined) throw new CommandFailure(1, `broker ${id} has left maintenance mode`);
    const left = broker.maintenance.transferableLeaderCount;
    most = Math.max(most, left);
    return { value: broker, isOver: left === 0, share: 1 - left / most, text: `${left} leadership(s) left to move` };
  });
}
