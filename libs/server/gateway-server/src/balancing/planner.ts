import type { MessageInitShape } from '@bufbuild/protobuf';
import type { AdminCall } from '@milena/admin-api';
import type { BrokerLoad, Move, Plan, PlanRequest } from '@milena/balancer';
import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { BALANCE_MOVES_MAX, placementLimits } from '@milena/controller';
import { partitionSizes, type PartitionSizes } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result, type Steps } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import type { BalancePlanSchema } from '@milena/proto/admin/balance';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { GatewayContext } from '../gateway-context';
import { planWarnings } from './plan-warnings';

/** Maximum number of plans that are computed at the same time. Each holds a copy of the cluster's replica assignment. */
const PLANS_IN_PROGRESS_MAX = 2;

/** The moves of a plan, and its summary for the admin API. */
export interface ComputedPlan {
  readonly moves: readonly Move[];
  readonly summary: Omit<MessageInitShape<typeof BalancePlanSchema>, '$typeName' | 'name'>;
}

/** Runs a planner of `@milena/balancer` on the latest metadata and log sizes, without blocking other calls. */
export class Planner {
  #inProgress = 0;

  constructor(private readonly context: GatewayContext) {}

  /** Fails with THROTTLING_QUOTA_EXCEEDED while too many plans are being computed. */
  async plan(planner: (request: PlanRequest) => Steps<Result<Plan>>, call: AdminCall): Promise<Result<ComputedPlan>> {
    if (this.#inProgress >= PLANS_IN_PROGRESS_MAX) {
      return failure(
        'THROTTLING_QUOTA_EXCEEDED',
        `the gateway is computing ${this.#inProgress} other plans; retry later`,
      );
    }
    this.#inProgress++;
    try {
      const metadata = await this.context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
      if (!metadata.ok) return metadata;
      const { image } = metadata.value;
      const sizes = await partitionSizes(image, async (brokerId, page) => {
        const response = await this.context.callBroker(brokerId, brokerAdminRpcs.listReplicaLogs, page, call);
        return response.ok ? response.value : undefined;
      });
      const { sizeOf, spareBytes } = sizes;
      // Only the controller has replica.placement.shared.machine.enable. It rejects a plan that the config forbids.
      const request = { image, allowsSharedMachines: true, ...placementLimits(image), sizeOf, spareBytes };
      const plan = await this.#finish(planner(request));
      return plan.ok ? success(computedPlan(image, plan.value, sizes)) : plan;
    } finally {
      this.#inProgress--;
    }
  }

  async #finish<T>(steps: Steps<T>): Promise<T> {
    const slicer = new TimeSlicer(this.context.platform);
    for (;;) {
      const step = steps.next();
      if (step.done === true) return step.value;
      if (slicer.isDue()) await slicer.pause();
    }
  }
}

function computedPlan(image: MetadataImage, plan: Plan, { tailOf, unreachable }: PartitionSizes): ComputedPlan {
  const moves = plan.moves.slice(0, BALANCE_MOVES_MAX).map((move) => {
    const tailBytes = tailOf(move);
    return tailBytes === undefined ? move : { ...move, bytes: tailBytes * newReplicaCountOf(move) };
  });
  const warnings = [...plan.obstacles, ...planWarnings(image, moves)];
  if (unreachable.length > 0) {
    warnings.push(
      `Broker(s) ${unreachable.join(', ')} did not report log sizes, so the sizes may be too low, and their free space is not checked.`,
    );
  }
  if (moves.length < plan.moves.length) {
    warnings.push(
      `The plan has only the first ${moves.length} of ${plan.moves.length} moves. Repeat the request when they have completed.`,
    );
  }
  const summary = {
    moveCount: moves.length,
    newReplicaCount: moves.reduce((sum, move) => sum + newReplicaCountOf(move), 0),
    sizeBytes: BigInt(moves.reduce((sum, { bytes }) => sum + bytes, 0)),
    brokers: plan.brokers.map(({ brokerId, before, after }) => ({
      brokerId,
      rack: image.broker(brokerId)?.rack ?? '',
      before: loadMessage(before),
      after: loadMessage(after),
    })),
    warnings,
  };
  return { moves, summary };
}

function newReplicaCountOf({ from, to }: Move): number {
  return to.filter((id) => !from.includes(id)).length;
}

function loadMessage({ replicas, leaders, bytes }: BrokerLoad['before']) {
  return { replicaCount: replicas, preferredLeaderCount: leaders, sizeBytes: BigInt(bytes) };
}
