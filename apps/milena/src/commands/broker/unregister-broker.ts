import { printRows, type GatewayOptions } from '@milena/cli-runtime';
import { withGateway } from '@milena/cli-runtime/gateway';
import { BrokerService } from '@milena/proto/admin/broker';

export interface UnregisterOptions extends GatewayOptions {
  readonly dryRun?: boolean;
}

/** `milena broker unregister`. */
export async function unregisterBroker(id: number, options: UnregisterOptions): Promise<void> {
  const { dryRun: validateOnly = false, output } = options;
  await withGateway(options, (gateway) =>
    gateway.client(BrokerService).unregisterBroker({ name: `brokers/${id}`, validateOnly }),
  );
  const row = { broker: id, status: validateOnly ? 'valid' : 'unregistered' };
  await printRows(
    output,
    [row],
    [
      { heading: 'BROKER', cell: ({ broker }) => broker },
      { heading: 'STATUS', cell: ({ status }) => status },
    ],
    row,
  );
}
