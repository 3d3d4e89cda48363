import { brokerHeartbeatRpc } from '@milena/cluster-protocol';
import {
  appliedMetadataOffset,
  brokerHeartbeat,
  type BrokerHeartbeatContext,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
  type Decision,
} from '@milena/controller';
import type { BrokerRegistration } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { QuorumController } from '../quorum-controller';
import { eventTrace } from '../tracing/event-trace';
import type { ControllerApi } from './controller-api';

/**
 * The controller's handler of BrokerHeartbeat requests. A heartbeat renews the session on arrival (KAFKA-15019). One
 * that changes nothing gets an immediate response from the committed image, so that load on the metadata log cannot
 * make a broker believe that the controller is unreachable.
 */
export const brokerHeartbeatApi: ControllerApi<BrokerHeartbeatRequest, Result<BrokerHeartbeatResponse>> = {
  rpc: brokerHeartbeatRpc,
  isBrokerLifecycle: true,
  async handle(controller, request, { trace }) {
    const { sessions, epoch } = controller;
    const before = controller.latestImage.broker(request.brokerId);
    const isCurrent = epoch !== undefined && before?.epoch === request.brokerEpoch;
    const metadataOffset = appliedMetadataOffset(controller.latestImage, request);
    if (isCurrent) {
      sessions.contact(before, controller.nowMs(), metadataOffset);
      sessions.notePausedMoves(before.id, request.hasPausedMoves ?? false);
    }
    const decision = brokerHeartbeat(controller.latestImage, request, contextOf(controller, request));
    const response = immediateResponse(controller, request, decision);
    // A broker sends no heartbeat while it waits for a response, so a slow commit would make it look hung.
    const hasConsented = response !== undefined && request.fastFencingControllerEpoch === epoch;
    const { sequence = 0, minInsyncReplicas = 1 } = request;
    const heartbeat = { sequence, hasConsented, metadataOffset, minInsyncReplicas };
    const withdrawal = isCurrent
      ? controller.consentHandover.heartbeat(before, controller.fencing.heartbeat(before, heartbeat))
      : undefined;
    const outcome =
      response === undefined
        ? commitDecision(controller, request, decision, trace)
        : success(success({ ...response, ...fastFencingTerms(controller) }));
    if (withdrawal === undefined) return outcome;
    const withdrawn = await withdrawal;
    return withdrawn.ok ? outcome : withdrawn;
  },
};

async function commitDecision(
  controller: QuorumController,
  { brokerId, brokerEpoch }: BrokerHeartbeatRequest,
  decision: Decision<Result<BrokerHeartbeatResponse>>,
  trace: TraceContext | undefined,
): Promise<Result<Result<BrokerHeartbeatResponse>>> {
  const before = controller.latestImage.broker(brokerId);
  const attributes = { 'milena.broker.id': brokerId, 'milena.broker.epoch': brokerEpoch };
  const outcome = controller.submit(() => decision, {
    operation: 'broker heartbeat',
    timeoutMs: controller.sessions.sessionTimeoutMs / 2,
    event: eventTrace(controller.options.platform.tracer, { name: 'broker state change', attributes }),
    ...(trace === undefined ? {} : { trace }),
  });
  if (controller.isActive && before !== undefined) noteChange(controller, before);
  const terms = fastFencingTerms(controller);
  const result = await outcome;
  return result.ok && result.value.ok ? success(success({ ...result.value.value, ...terms })) : result;
}

function fastFencingTerms({
  epoch,
  fencing,
  latestImage,
  sessions: { sessionTimeoutMs },
}: QuorumController): Pick<BrokerHeartbeatResponse, 'fastFencing'> {
  if (epoch === undefined) return {};
  const metadataOffset = latestImage.provenance.offset;
  return {
    fastFencing: { controllerEpoch: epoch, timeoutMs: fencing.fastTimeoutMs, sessionTimeoutMs, metadataOffset },
  };
}

function contextOf(controller: QuorumController, { brokerId }: BrokerHeartbeatRequest): BrokerHeartbeatContext {
  const { sessions, sweeper, defaults } = controller;
  return {
    defaults,
    lowestActiveMetadataOffset: sessions.lowestActiveMetadataOffset(controller.latestImage),
    tieredBrokersMetadataOffset: sessions.tieredBrokersMetadataOffset(controller.latestImage),
    controlledShutdownOffset: sweeper.isSweeping(brokerId) ? undefined : sessions.controlledShutdownOffset(brokerId),
    isBeingReplaced: controller.isBeingReplaced(brokerId),
  };
}

/** The response, if it needs no write and exposes no uncommitted state; otherwise undefined. */
function immediateResponse(
  controller: QuorumController,
  { brokerId, brokerEpoch }: BrokerHeartbeatRequest,
  { records, respond }: Decision<Result<BrokerHeartbeatResponse>>,
): BrokerHeartbeatResponse | undefined {
  const committed = controller.committedImage.broker(brokerId);
  if (!controller.isActive || records.length > 0 || committed?.epoch !== brokerEpoch) return undefined;
  const response = respond(undefined);
  if (!response.ok || response.value.shouldShutDown || committed.inControlledShutdown) return undefined;
  return { ...response.value, isFenced: committed.fenced };
}

/** Updates the broker's session and logs its state change right after the append, before the commit. */
function noteChange(controller: QuorumController, before: BrokerRegistration): void {
  const image = controller.latestImage;
  const after = image.broker(before.id);
  if (after === undefined || after.epoch !== before.epoch) return;
  const { logger } = controller.options.platform;
  const facts = { broker: after.id, brokerEpoch: after.epoch };
  if (after.inControlledShutdown && !after.fenced) {
    // Other brokers must reach the offset of the last leadership move, so wait until the sweep has finished.
    if (!controller.sweeper.isSweeping(after.id)) {
      controller.sessions.beginControlledShutdown(after, image.provenance.offset);
    }
    if (!before.inControlledShutdown) logger.info('broker began controlled shutdown', facts);
  }
  if (after.fenced === before.fenced) return;
  logger.info(after.fenced ? 'fenced a broker at its own request' : 'unfenced a broker', facts);
  if (after.fenced) controller.sessions.end(after.id);
  else controller.balancer.noteUnfenced(after.id);
}
