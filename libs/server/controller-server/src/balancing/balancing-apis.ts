import { cancelBalanceRpc, setBrokerModeRpc, startBalanceRpc } from '@milena/cluster-protocol';
import {
  cancelBalance,
  decide,
  INTERRUPTED,
  nextPlanBatch,
  setBrokerMode,
  startBalance,
  type BalancePlan,
  type BalancingResponse,
  type CancelBalanceRequest,
  type Decision,
  type DecisionPart,
  type SetBrokerModeRequest,
  type StartBalanceRequest,
} from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import type { RequestOptions } from '../acting-controller';
import { nodeKey } from '../admin/request-fence';
import { submitInParts } from '../admin/submit-in-parts';
import type { ControllerApi } from '../api/controller-api';
import type { QuorumController } from '../quorum-controller';
import { logBalancing } from './log-balancing';

/** The controller's handler of StartBalance requests. It responds once the complete plan is committed. */
export const startBalanceApi: ControllerApi<StartBalanceRequest, BalancingResponse> = {
  rpc: startBalanceRpc,
  async handle(controller, request, origin) {
    const context = { defaults: controller.defaults, wallMs: Math.floor(controller.options.platform.clock.wallMs()) };
    const options = { operation: 'start balance', timeoutMs: request.timeoutMs };
    let plan: BalancePlan | undefined;
    const { balance } = controller.latestImage;
    const { callId: _, ...newCall } = origin;
    // If a new controller has cancelled the incomplete plan, the retry must not get the response of the first attempt.
    const call = balance?.id === request.balanceId && balance.detail === INTERRUPTED ? newCall : origin;
    const first = await submit(controller, { ...options, ...call }, (image) => {
      const decision = startBalance(image, request, context);
      ({ plan } = decision);
      if (plan !== undefined) controller.balances.adopt(plan);
      return decision;
    });
    return first.ok && plan !== undefined ? writeRest(controller, plan, options) : first;
  },
};

/** The controller's handler of CancelBalance requests. */
export const cancelBalanceApi: ControllerApi<CancelBalanceRequest, BalancingResponse> = {
  rpc: cancelBalanceRpc,
  handle(controller, request, origin) {
    const options = { operation: 'cancel balance', timeoutMs: request.timeoutMs, ...origin };
    return submit(controller, options, (image) => cancelBalance(image, request));
  },
};

/** The controller's handler of SetBrokerMode requests. */
export const setBrokerModeApi: ControllerApi<SetBrokerModeRequest, BalancingResponse> = {
  rpc: setBrokerModeRpc,
  async handle(controller, request, origin) {
    const before = controller.latestImage;
    let first: DecisionPart<BalancingResponse> | undefined;
    const outcome = await submitInParts(controller, (image) => (first = setBrokerMode(image, request, controller)), {
      operation: 'set broker mode',
      timeoutMs: request.timeoutMs,
      yieldsOn: request.brokerIds.map(nodeKey),
      ...origin,
    });
    if (outcome.ok) logBalancing(controller.options.platform.logger, before, first?.records ?? []);
    return outcome;
  },
};

/** Writes the remaining batches of a plan. The executor does so too, more slowly, in case this request times out. */
async function writeRest(
  controller: QuorumController,
  plan: BalancePlan,
  options: RequestOptions,
): Promise<Result<BalancingResponse>> {
  for (;;) {
    const { balance, provenance } = controller.committedImage;
    if (balance?.id !== plan.id || balance.state !== 'PREPARING') {
      return success({ result: success(null), metadataOffset: provenance.offset });
    }
    const outcome = await submit(controller, options, (image) => decide(nextPlanBatch(image, plan), undefined));
    if (!outcome.ok) return outcome;
  }
}

async function submit<Response>(
  controller: QuorumController,
  options: RequestOptions,
  decideOn: (image: MetadataImage) => Decision<Response>,
): Promise<Result<Response>> {
  const before = controller.latestImage;
  let decision: Decision<Response> | undefined;
  const outcome = await controller.submit((image) => (decision = decideOn(image)), options);
  if (outcome.ok) logBalancing(controller.options.platform.logger, before, decision?.records ?? []);
  return outcome;
}
