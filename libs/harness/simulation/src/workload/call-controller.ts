import type { Rpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';

const CALL_TIMEOUT_MS = 2000;

/** The response of a controller call, or what is known about a call without a response. */
export type CallOutcome<Response> =
  | { readonly hasResponse: true; readonly response: Response }
  | {
      readonly hasResponse: false;
      /** Whether the request certainly had no effect. */
      readonly didNothing: boolean;
    };

/** Calls the active controller, with a timeout of two seconds. */
export async function callController<Request, Response>(
  controllers: ActiveControllerChannel,
  rpc: Rpc<Request, Response>,
  request: Request,
): Promise<CallOutcome<Response>> {
  const outcome = await controllers.unary(rpc.method, rpc.encodeRequest(request), CALL_TIMEOUT_MS);
  if (outcome.ok) return { hasResponse: true, response: rpc.decodeResponse(outcome.value) };
  const { reason, failure } = outcome.error;
  const didNothing = reason === 'refused' || (reason === 'status' && isRejection(failure?.code));
  return { hasResponse: false, didNothing };
}

function isRejection(code: string | undefined): boolean {
  return code === 'NOT_CONTROLLER' || code === 'THROTTLING_QUOTA_EXCEEDED';
}
