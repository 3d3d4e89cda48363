import type { AdminCall } from '@milena/admin-api';
import { planBalance, type Move, type Plan, type PlanRequest } from '@milena/balancer';
import { crc32c } from '@milena/bytes';
import { failure, LruCache, success, type Result, type Steps } from '@milena/model';
import type { ComputedPlan, Planner } from './planner';

/** Maximum number of cached plans. The largest plan takes about 30 MB. */
const PLANS_MAX = 4;

/**
 * The plans that callers have seen. A large plan does not fit into a request, so callers refer to it by a name that is a
 * checksum of its moves. A gateway that does not have the plan computes one, and uses it if the name is the same.
 */
export class BalancePlans {
  readonly #movesByName = new LruCache<string, readonly Move[]>(PLANS_MAX);

  constructor(private readonly planner: Planner) {}

  /** Computes a plan and caches it. */
  async create(call: AdminCall): Promise<Result<ComputedPlan & { readonly name: string }>> {
    const plan = await this.planner.plan(balanceSteps, call);
    if (!plan.ok) return plan;
    const name = planName(plan.value.moves);
    this.#movesByName.set(name, plan.value.moves);
    return success({ ...plan.value, name });
  }

  /** The moves of the plan with this name. */
  async moves(name: string, call: AdminCall): Promise<Result<readonly Move[]>> {
    const cached = this.#movesByName.peek(name);
    if (cached !== undefined) return success(cached);
    const plan = await this.create(call);
    if (!plan.ok) return plan;
    if (plan.value.name === name) return success(plan.value.moves);
    const message = `plan ${name} is stale: the cluster has changed since it was computed; plan again`;
    return failure('INVALID_REPLICA_ASSIGNMENT', message, { about: { plan: name } });
  }
}

function* balanceSteps(request: PlanRequest): Steps<Result<Plan>> {
  return success(yield* planBalance(request));
}

/** The checksum leaves out the sizes, which change with every record. */
function planName(moves: readonly Move[]): string {
  const lines = moves.map(({ topicId, partition, from, to }) => `${topicId} ${partition} ${from.join()} ${to.join()}`);
  const checksum = crc32c(Buffer.from(lines.join('\n'))) >>> 0;
  return `balancePlans/${moves.length}-${checksum.toString(16).padStart(8, '0')}`;
}
