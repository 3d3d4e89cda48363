import type { MessageInitShape } from '@bufbuild/protobuf';
import type { AdminCall, AdminResponse } from '@milena/admin-api';
import { setBrokerModeRpc } from '@milena/cluster-protocol';
import type { SetBrokerModeRequest } from '@milena/controller';
import { isActiveBroker, isBalanceActive, isCordoned, type MetadataImage } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import { Broker_Mode as AdminBrokerMode, type BrokerSchema, type BrokerService } from '@milena/proto/admin/broker';
import { selectedBrokerIds, type BrokerSelection } from '../cluster/selected-brokers';
import type { GatewayContext } from '../gateway-context';
import { balancingOutcome } from './balancing-outcome';
import { moveLimits, type MoveLimitFields } from './move-limits';
import { decommissionWarnings } from './plan-warnings';

type ModeFields = Pick<MessageInitShape<typeof BrokerSchema>, 'mode' | 'cordoned' | 'decommission' | 'maintenance'>;

/** The fields of the four requests. Only DecommissionBroker has the optional ones. */
interface ModeRequest extends BrokerSelection, Partial<MoveLimitFields> {
  readonly validateOnly: boolean;
  readonly allowRackLoss?: boolean;
}

/** Starts or ends the decommission or the maintenance mode of the selected brokers, all or none. */
export async function setBrokerMode(
  context: GatewayContext,
  change: SetBrokerModeRequest['change'],
  request: ModeRequest,
  call: AdminCall,
): Promise<Result<{ readonly metadataOffset?: bigint; readonly nodeIds: number[] }>> {
  const { name, validateOnly, allowRackLoss = false } = request;
  const withDecommissioned = change === 'DECOMMISSION' || change === 'RECOMMISSION';
  const selected = await selectedBrokerIds(context, request, call, { withDecommissioned });
  if (!selected.ok) return selected;
  const limits = moveLimits({ maxConcurrentMoves: 0, throttleBytesPerSecond: 0n, ...request });
  const fields = { ...limits, brokerIds: selected.value, change, validateOnly, allowRackLoss };
  const outcome = balancingOutcome(await context.change(setBrokerModeRpc, fields, call));
  if (outcome.ok) return success({ ...outcome.value, nodeIds: [...selected.value] });
  return name === '' ? outcome : { ok: false, error: { ...outcome.error, about: { broker: name } } };
}

/** Starts the decommission of the selected brokers, and warns of its effects on clients. */
export async function decommissionBrokers(
  context: GatewayContext,
  request: ModeRequest,
  call: AdminCall,
): AdminResponse<typeof BrokerService, 'decommissionBroker'> {
  const started = await setBrokerMode(context, 'DECOMMISSION', request, call);
  const metadata = context.metadata();
  if (!started.ok || !metadata.ok) return started;
  return success({ ...started.value, warnings: decommissionWarnings(metadata.value.image, started.value.nodeIds) });
}

/** The fields of a Broker message that describe its decommission or maintenance mode. */
export function brokerModeFields(image: MetadataImage, brokerId: number): ModeFields {
  const state = image.brokerMode(brokerId);
  const cordoned = isCordoned(image, brokerId);
  if (state === undefined || state.mode === 'JOINING') return { mode: AdminBrokerMode.NORMAL, cordoned };
  const mode = AdminBrokerMode[state.mode];
  if (state.mode === 'MAINTENANCE') {
    return { mode, cordoned, maintenance: { transferableLeaderCount: transferableLeaderCount(image, brokerId) } };
  }
  const { balance } = image;
  const balanceStall = state.mode === 'DECOMMISSIONING' && isBalanceActive(balance) ? balance.detail : '';
  return {
    mode,
    cordoned,
    decommission: { initialReplicaCount: state.initialReplicas, stallReason: state.stall || balanceStall },
  };
}

function transferableLeaderCount(image: MetadataImage, brokerId: number): number {
  const canLead = (id: number): boolean =>
    isActiveBroker(image.broker(id)) && image.brokerMode(id)?.mode !== 'MAINTENANCE';
  let count = 0;
  for (const { state } of image.hostedPartitions(brokerId, 'leader')) if (state.isr.some(canLead)) count++;
  return count;
}
