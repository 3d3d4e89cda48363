import { planBalance, planDecommission, type Plan, type PlanRequest } from '@milena/balancer';
import {
  isActiveBroker,
  isBalanceActive,
  type Balance,
  type BrokerModeState,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { isSameList, type Uuid, type Steps } from '@milena/model';
import { firstPlanBatch, INTERRUPTED, nextPlanBatch, type BalancePlan } from './balance-plan';
import { BalanceRun } from './balance-run';
import { BALANCE_MOVES_MAX } from './balancing-requests';
import { decommissionLimits } from './decommission-limits';
import { modeRecord } from './mode-record';
import { MoveBatch, type MoveContext } from './move-batch';
import { placementLimits } from './placement-limits';

/** The pause between two plannings, in ms. The second part keeps a stalled decommission to a tenth of a core. */
const REPLAN_PAUSE = { baseMs: 1_000, perStepMs: 10 };

/** The inputs of an executor step other than the image. */
export interface ExecutorContext extends MoveContext {
  /** Monotonic time in milliseconds. */
  readonly nowMs: number;
  /** The time, in milliseconds since the Unix epoch. */
  readonly wallMs: number;
  /** What the brokers have just reported about their disks. The caller provides it when `needsSizes` is set. */
  readonly sizes: Pick<PlanRequest, 'sizeOf' | 'spareBytes'> | undefined;
  newId(): Uuid;
}

/** A planning in progress, and the brokers for which it runs. */
interface Planning {
  readonly reason: 'DECOMMISSION' | 'BROKER_JOINED';
  readonly brokerIds: readonly number[];
  readonly steps: Steps<Plan>;
  stepCount: number;
}

/** Whether a BalanceExecutor has anything to do or to wait for. */
export function hasBalancingWork(image: MetadataImage): boolean {
  if (isBalanceActive(image.balance)) return true;
  return image.brokerModes().some(({ mode }) => mode === 'DECOMMISSIONING' || mode === 'JOINING');
}

/**
 * Carries out what the metadata intends: the balance, the decommissions, and the automatic balance for new brokers
 * (decision 62). Each step is a few milliseconds of work and returns one batch, which the caller appends before the next
 * step. All progress is in the records, so a batch may be lost and a new executor may take over at any step.
 */
export class BalanceExecutor {
  #plan: BalancePlan | undefined;
  #run: BalanceRun | undefined;
  #planning: Planning | undefined;
  #planAtMs = -Infinity;
  #needsSizes = false;

  /** Whether the next step should follow at once, because a plan is being computed. */
  get isPlanning(): boolean {
    return this.#planning !== undefined || this.#needsSizes;
  }

  /** Whether the next step begins a plan, for which it needs `sizes`. */
  get needsSizes(): boolean {
    return this.#needsSizes;
  }

  /** Takes over a plan whose first batch was appended. */
  adopt(plan: BalancePlan): void {
    this.#plan = plan;
  }

  step(image: MetadataImage, context: ExecutorContext): readonly MetadataRecord[] {
    const { balance } = image;
    this.#needsSizes = false;
    if (balance?.state !== 'PREPARING') this.#plan = undefined;
    const emptied = image.brokerModes().flatMap((state) => unregistration(image, state));
    if (emptied.length > 0) return emptied;
    if (!isBalanceActive(balance)) return this.#continuePlanning(image, context);
    this.#planning = undefined;
    if (balance.state === 'CANCELLING') return reversal(image, balance, context);
    if (balance.state === 'PREPARING') {
      if (this.#plan?.id === balance.id) return nextPlanBatch(image, this.#plan);
      return [{ type: 'BalanceRecord', ...balance, state: 'CANCELLED', detail: INTERRUPTED }];
    }
    if (this.#run?.balanceId !== balance.id) this.#run = new BalanceRun(balance.id);
    return this.#run.step(image, balance, context);
  }

  #continuePlanning(image: MetadataImage, context: ExecutorContext): readonly MetadataRecord[] {
    const wanted = wantedPlan(image);
    const isCurrent =
      wanted?.reason === this.#planning?.reason && isSameList(wanted?.brokerIds ?? [], this.#planning?.brokerIds ?? []);
    if (!isCurrent) this.#planning = undefined;
    if (wanted === undefined || context.nowMs < this.#planAtMs) return [];
    // A new broker gets one plan, and a plan that is made while another broker is down would be uneven.
    if (this.#planning === undefined && wanted.reason === 'BROKER_JOINED' && hasInactiveReplicas(image)) return [];
    this.#needsSizes = this.#planning === undefined && context.sizes === undefined;
    if (this.#needsSizes) return [];
    const planner = wanted.reason === 'DECOMMISSION' ? planDecommission : planBalance;
    const { allowsSharedMachines } = context.defaults;
    const planning = (this.#planning ??= {
      ...wanted,
      steps: planner({ image, allowsSharedMachines, ...placementLimits(image), sizeOf: undefined, ...context.sizes }),
      stepCount: 0,
    });
    planning.stepCount += 1;
    const next = planning.steps.next();
    if (next.done !== true) return [];
    this.#planning = undefined;
    this.#planAtMs = context.nowMs + REPLAN_PAUSE.baseMs + planning.stepCount * REPLAN_PAUSE.perStepMs;
    const modes = planning.brokerIds.flatMap((id) => modeAfterPlanning(image.brokerMode(id), next.value));
    const moves = next.value.moves.slice(0, BALANCE_MOVES_MAX);
    if (moves.length === 0) return modes;
    const { defaults, wallMs: startedAtMs } = context;
    const defaultLimits = { concurrentMovesMax: defaults.concurrentMovesMax, throttleBytesPerSecond: 0 };
    const limits = decommissionLimits(image, defaults) ?? defaultLimits;
    this.#plan = { id: context.newId(), reason: planning.reason, startedAtMs, ...limits, moves };
    return [...modes, ...firstPlanBatch(this.#plan)];
  }
}

/** Decommissions come first. A joining broker is planned for once it is unfenced. */
function wantedPlan(image: MetadataImage): Pick<Planning, 'reason' | 'brokerIds'> | undefined {
  const idsIn = (wanted: BrokerModeState['mode']): readonly number[] =>
    image.brokerModes().flatMap(({ mode, brokerId }) => (mode === wanted ? [brokerId] : []));
  const leaving = idsIn('DECOMMISSIONING');
  if (leaving.length > 0) return { reason: 'DECOMMISSION', brokerIds: leaving };
  const joined = idsIn('JOINING').filter((id) => isActiveBroker(image.broker(id)));
  return joined.length > 0 ? { reason: 'BROKER_JOINED', brokerIds: joined } : undefined;
}

function hasInactiveReplicas(image: MetadataImage): boolean {
  return image.brokers().some((broker) => image.hostedPartitionCount(broker.id) > 0 && !isActiveBroker(broker));
}

function modeAfterPlanning(state: BrokerModeState | undefined, { moves, obstacles }: Plan): readonly MetadataRecord[] {
  if (state === undefined) return [];
  if (state.mode === 'JOINING') return [modeRecord(state.brokerId, 'NORMAL')];
  const stall = moves.length > 0 ? '' : (obstacles[0] ?? 'waiting for reassignments that are in progress');
  return stall === state.stall ? [] : [{ type: 'BrokerModeRecord', ...state, stall }];
}

/** Completes the decommission of a broker that has no replica left. A controller on the same node stays registered. */
function unregistration(image: MetadataImage, state: BrokerModeState): readonly MetadataRecord[] {
  const { brokerId, mode } = state;
  if (mode !== 'DECOMMISSIONING' || image.hostedPartitionCount(brokerId) > 0) return [];
  const broker = image.broker(brokerId);
  const directoryIds = [...new Set([...state.directoryIds, ...(broker?.directoryIds ?? [])])];
  const done: MetadataRecord = { type: 'BrokerModeRecord', ...state, mode: 'DECOMMISSIONED', stall: '', directoryIds };
  return broker === undefined
    ? [done]
    : [{ type: 'UnregisterBrokerRecord', brokerId, brokerEpoch: broker.epoch }, done];
}

function reversal(image: MetadataImage, balance: Balance, context: MoveContext): readonly MetadataRecord[] {
  const batch = new MoveBatch(image, balance, context);
  const continuing = [...image.startedMoves.values()].filter((move) => !batch.revert(move)).length;
  const detail =
    continuing === 0
      ? balance.detail
      : `${balance.detail}; ${continuing} reassignment(s) continue, because the ISR needs their new replicas`;
  return [...batch.records, { type: 'BalanceRecord', ...batch.balance, state: 'CANCELLED', detail }];
}
