import type { Rpc } from '@milena/cluster-protocol';
import type { Result } from '@milena/model';
import type { CallOrigin, ServiceHost, UnaryHandler } from '@milena/platform';
import type { QuorumController } from '../quorum-controller';
import { rpcHandler } from './rpc-handler';

/** The controller's handler of one RPC. It computes a decision and responds once the records are committed. */
export interface ControllerApi<Request, Response> {
  readonly rpc: Rpc<Request, Response>;
  /** Set if the RPC concerns only the quorum, and is therefore served while a migration suspends the controller. */
  readonly isForQuorum?: true;
  /** Set if a request shows that a broker takes this quorum for its controller. */
  readonly isBrokerLifecycle?: true;
  /** Fails only if the call itself failed (NOT_CONTROLLER, REQUEST_TIMED_OUT ...). Other errors are in the response. */
  handle(controller: QuorumController, request: Request, origin: CallOrigin): Promise<Result<Response>>;
}

/**
 * Registers the handler of an RPC. Requests that arrive during a controller election wait for its outcome. A malformed
 * request gets INVALID_REQUEST; any other exception is a broken invariant and is fatal.
 */
export function serveApi<Request, Response>(
  host: ServiceHost,
  controller: QuorumController,
  api: ControllerApi<Request, Response>,
): void {
  host.unary(api.rpc.method, apiHandler(controller, api));
}

/** Returns the handler that `serveApi` registers. It never rejects. */
export function apiHandler<Request, Response>(
  controller: QuorumController,
  { rpc, isForQuorum, isBrokerLifecycle, handle }: ControllerApi<Request, Response>,
): UnaryHandler {
  const handleIfActing = async (request: Request, origin: CallOrigin): Promise<Result<Response>> => {
    await controller.electionWait.waitForOutcome();
    if (isBrokerLifecycle) controller.migration.noteBrokerRequest();
    const suspended = isForQuorum ? undefined : controller.migration.suspendedError();
    return suspended === undefined ? handle(controller, request, origin) : { ok: false, error: suspended };
  };
  return rpcHandler(rpc, handleIfActing, controller.options.onFatal);
}
