import { registerBrokerRpc, type RegistrationOutcome } from '@milena/cluster-protocol';
import { registerBroker, type PartitionSweep, type RegisterBrokerRequest } from '@milena/controller';
import { success, type Result, type Uuid } from '@milena/model';
import { sleep, type TraceContext } from '@milena/platform';
import type { BrokerRegistration } from '@milena/metadata';
import type { QuorumController } from '../quorum-controller';
import type { ControllerApi } from './controller-api';

/**
 * The controller's handler of RegisterBroker requests. The broker's session starts at the append, before the commit.
 */
export const registerBrokerApi: ControllerApi<RegisterBrokerRequest, RegistrationOutcome> = {
  rpc: registerBrokerRpc,
  isBrokerLifecycle: true,
  async handle(controller, request, { trace }) {
    const result = await controller.replacing(request.brokerId, () => register(controller, request, trace));
    if (result.ok) logOutcome(controller, request, result.value);
    return result;
  },
};

/** Repeats the decision until the previous incarnation has left all its partitions. Every step shortens the sweep. */
async function register(
  controller: QuorumController,
  request: RegisterBrokerRequest,
  trace: TraceContext | undefined,
): Promise<Result<RegistrationOutcome>> {
  const nowMs = controller.nowMs();
  controller.sessions.noteSuccessor(request.brokerId, request.previousBrokerEpoch);
  let vacating: PartitionSweep | undefined;
  for (;;) {
    const context = {
      clusterId: controller.options.config.clusterId,
      logId: controller.options.metadataLog.identity().logId,
      defaults: controller.defaults,
      isAlive: (broker: BrokerRegistration) =>
        controller.sessions.isAlive(broker, nowMs) && !endedWithPreviousController(controller, broker),
      isAccountedFor: (broker: BrokerRegistration) => controller.sessions.isAccountedFor(broker),
      wasReplaced: (id: number, incarnation: Uuid) => controller.sessions.wasReplaced(id, incarnation),
      ...(vacating === undefined ? {} : { vacating }),
    };
    const outcome = controller.submit((image) => registerBroker(image, request, context), {
      operation: 'register broker',
      ...(trace === undefined ? {} : { trace }),
    });
    const broker = controller.latestImage.broker(request.brokerId);
    if (controller.isActive && broker?.incarnationId === request.incarnationId) {
      controller.sessions.contact(broker, nowMs);
    }
    const { epoch } = controller;
    const result = await outcome;
    if (!result.ok) return result;
    if (!result.value.ok)
      return success({ ...result.value, ...(epoch === undefined ? {} : { controllerEpoch: epoch }) });
    const step = result.value.value;
    if (step.kind === 'registered') return success(success({ brokerEpoch: step.brokerEpoch }));
    ({ vacating } = step);
    // A step without records did not wait for a commit, so yield to the event loop.
    await sleep(controller.options.platform.timers, 0);
  }
}

/**
 * Whether the registration belongs to an earlier process of this very node. The only voter of a quorum knows that
 * process has ended, so a single node does not wait for its own session to expire after a crash.
 */
function endedWithPreviousController({ options, sessions }: QuorumController, broker: BrokerRegistration): boolean {
  return (
    broker.id === options.nodeId && !sessions.hasReported(broker) && options.metadataLog.describe().voters.length === 1
  );
}

function logOutcome(
  controller: QuorumController,
  { brokerId, incarnationId, listeners, rack, machineId }: RegisterBrokerRequest,
  outcome: RegistrationOutcome,
): void {
  const { logger } = controller.options.platform;
  if (outcome.ok) {
    const { brokerEpoch } = outcome.value;
    logger.info('registered a broker', { broker: brokerId, brokerEpoch, incarnationId, listeners, rack, machineId });
  } else {
    // A broker that is decommissioned or waits for a session to end retries twice a second, and logs the rejection.
    const isRetried = ['BROKER_ID_NOT_REGISTERED', 'BROKER_NOT_AVAILABLE'].includes(outcome.error.code);
    logger[isRetried ? 'debug' : 'warn']('rejected a broker registration', {
      broker: brokerId,
      ...outcome.error,
    });
  }
}
