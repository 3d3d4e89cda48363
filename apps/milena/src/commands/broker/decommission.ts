import { CommandFailure, printRows, type GatewayOptions } from '@milena/cli-runtime';
import { withGateway } from '@milena/cli-runtime/gateway';
import { Broker_Mode as AdminBrokerMode, BrokerService, type Broker } from '@milena/proto/admin/broker';
import { followProgress, type Progress } from '../balancing/follow-progress';
import { limitFields, type LimitOptions } from '../balancing/limit-options';
import { printWarnings } from '../print-warnings';
import { getBrokers, printBrokerModes } from './broker-modes';
import { brokerSelection, selectedIds, type MachineOption } from './broker-selection';

export interface DecommissionOptions extends GatewayOptions, LimitOptions, MachineOption {
  readonly wait?: true;
  readonly undo?: true;
  readonly allowRackLoss?: true;
}

/** `milena broker decommission`. */
export async function decommission(ids: readonly number[], options: DecommissionOptions): Promise<void> {
  const selection = brokerSelection(ids, options);
  await withGateway(options, async (gateway) => {
    const client = gateway.client(BrokerService);
    if (options.undo) {
      // Read first: afterwards, GetBroker would fail for a broker that has not registered again yet.
      const validated = await client.recommissionBroker({ ...selection, validateOnly: true });
      const before = await getBrokers(gateway, selectedIds(ids, validated));
      await client.recommissionBroker(selection);
      return await printUndone(before, options);
    }
    const allowRackLoss = options.allowRackLoss ?? false;
    const started = await client.decommissionBroker({ ...selection, ...limitFields(options), allowRackLoss });
    printWarnings(started.warnings);
    const describe = () => getBrokers(gateway, selectedIds(ids, started));
    const brokers = await (options.wait ? followProgress(async () => progressOf(await describe())) : describe());
    await printBrokerModes(options.output, brokers);
  });
}

async function printUndone(brokers: readonly Broker[], { output }: GatewayOptions): Promise<void> {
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
