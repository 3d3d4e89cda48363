import { CommandFailure, printRows, type GatewayOptions } from '@milena/cli-runtime';
import { withGateway, type GatewayClient } from '@milena/cli-runtime/gateway';
import { Broker_Mode as AdminBrokerMode, BrokerService, type Broker } from '@milena/proto/admin/broker';
import { followProgress, type Progress } from '../balancing/follow-progress';
import { limitFields, type LimitOptions } from '../balancing/limit-options';
import { getBroker, printBrokerModes } from './broker-modes';

export interface DecommissionOptions extends GatewayOptions, LimitOptions {
  readonly wait?: true;
  readonly undo?: true;
  readonly allowRackLoss?: true;
}

/** `milena broker decommission`. */
export async function decommission(brokerIds: readonly number[], options: DecommissionOptions): Promise<void> {
  const ids = [...new Set(brokerIds)];
  await withGateway(options, async (gateway) => {
    if (options.undo) return await undo(gateway, ids, options);
    await start(gateway, ids, options);
    const describe = () => Promise.all(ids.map((id) => getBroker(gateway, id)));
    const brokers = await (options.wait ? followProgress(async () => progressOf(await describe())) : describe());
    await printBrokerModes(options.output, brokers);
  });
}

async function start(gateway: GatewayClient, ids: readonly number[], options: DecommissionOptions): Promise<void> {
  const client = gateway.client(BrokerService);
  const fields = { ...limitFields(options), allowRackLoss: options.allowRackLoss ?? false };
  // A mistyped id must not leave the brokers before it half decommissioned.
  for (const id of ids.slice(1))
    await client.decommissionBroker({ name: `brokers/${id}`, ...fields, validateOnly: true });
  for (const [position, id] of ids.entries()) {
    try {
      await client.decommissionBroker({ name: `brokers/${id}`, ...fields });
    } catch (error) {
      const begun = ids.slice(0, position).join(' ');
      if (begun !== '') process.stderr.write(`The decommission of broker(s) ${begun} continues; --undo stops it.\n`);
      throw error;
    }
  }
}

async function undo(gateway: GatewayClient, ids: readonly number[], { output }: GatewayOptions): Promise<void> {
  // Read first: afterwards, GetBroker would fail for a broker that has not registered again yet.
  const brokers = await Promise.all(ids.map((id) => getBroker(gateway, id)));
  for (const id of ids) await gateway.client(BrokerService).recommissionBroker({ name: `brokers/${id}` });
  await printRows(
    output,
    brokers.map(({ brokerId, decommission }) => ({ brokerId, recommissioned: decommission !== undefined })),
    [
      { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
      {
        heading: 'RESULT',
        cell: ({ recommissioned }) => (recommissioned ? 'recommissioned' : 'no decommission to undo'),
      },
    ],
  );
}

function progressOf(brokers: readonly Broker[]): Progress<readonly Broker[]> {
  const undone = brokers.find(({ decommission }) => decommission === undefined);
  if (undone !== undefined) throw new CommandFailure(1, `the decommission of broker ${undone.brokerId} was undone`);
  const left = brokers.reduce((sum, { replicaCount }) => sum + replicaCount, 0);
  const initial = Math.max(
    left,
    brokers.reduce((sum, { decommission }) => sum + (decommission?.initialReplicaCount ?? 0), 0),
  );
  const stall = brokers.map(({ decommission }) => decommission?.stallReason).find(Boolean);
  return {
    value: brokers,
    isOver: brokers.every(({ mode }) => mode === AdminBrokerMode.DECOMMISSIONED),
    share: initial === 0 ? 1 : 1 - left / initial,
    text: `${initial - left}/${initial} replicas moved${stall === undefined ? '' : `, stalled: ${stall}`}`,
  };
}
