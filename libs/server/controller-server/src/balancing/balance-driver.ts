import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { BalanceExecutor, decide, hasBalancingWork, type BalancePlan } from '@milena/controller';
import { partitionSizes, type PartitionSizes } from '@milena/controller-client';
import { randomUuid } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import type { ActingController } from '../acting-controller';
import { connectToBroker } from '../connect-to-broker';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { logBalancing } from './log-balancing';

/** Runs the BalanceExecutor on the active controller. It has no timer while the metadata holds no work for it. */
export class BalanceDriver {
  /** Undefined while this controller is not active. */
  #executor: BalanceExecutor | undefined;
  readonly #task: BackgroundTask;
  /** Whether a step waits for its commit. The delay before the next step counts from that commit. */
  #isCommitting = false;

  constructor(private readonly controller: ActingController) {
    const { platform, onFatal } = controller.options;
    this.#task = new BackgroundTask(platform, { name: 'balance-step', run: () => this.#step().catch(onFatal) });
  }

  start(): void {
    this.#executor = new BalanceExecutor();
    this.wake();
  }

  stop(): void {
    this.#executor = undefined;
    this.#task.stop();
  }

  /** Schedules a step if there is work. Call it after every append. */
  wake(): void {
    const executor = this.#executor;
    if (executor === undefined || this.#isCommitting || !hasBalancingWork(this.controller.latestImage)) return;
    this.#task.trigger(executor.isPlanning ? 0 : CONTROLLER_LIMITS.balanceStepMs);
  }

  /** Passes on a requested plan whose first batch was appended. */
  adopt(plan: BalancePlan): void {
    this.#executor?.adopt(plan);
  }

  async #step(): Promise<void> {
    const executor = this.#executor;
    if (executor === undefined) return;
    const sizes = executor.needsSizes ? await this.#requestSizes() : undefined;
    if (executor !== this.#executor) return;
    const { controller } = this;
    const { clock, random, logger } = controller.options.platform;
    const before = controller.latestImage;
    const records = executor.step(before, {
      defaults: controller.defaults,
      nowMs: controller.nowMs(),
      wallMs: Math.floor(clock.wallMs()),
      sizes,
      fullBrokerIds: controller.sessions.brokersWithPausedMoves(),
      newId: () => randomUuid((count) => random.bytes(count)),
    });
    if (records.length > 0) {
      this.#isCommitting = true;
      // A failed batch needs no retry: the next step derives it from the image again.
      const outcome = await controller.submit(() => decide(records, undefined), { operation: 'balance' });
      this.#isCommitting = false;
      if (outcome.ok) logBalancing(logger, before, records);
      else this.#task.fail(outcome.error.message);
    }
    this.wake();
  }

  #requestSizes(): Promise<PartitionSizes> {
    const rpc = brokerAdminRpcs.listReplicaLogs;
    return partitionSizes(this.controller.latestImage, async (brokerId, page) => {
      const channel = connectToBroker(this.controller, brokerId, 'balance');
      const timeoutMs = CONTROLLER_LIMITS.sizesTimeoutMs;
      const outcome = await channel?.unary(rpc.method, rpc.encodeRequest(page), { timeoutMs });
      channel?.close();
      return outcome?.ok === true ? rpc.decodeResponse(outcome.value) : undefined;
    });
  }
}
