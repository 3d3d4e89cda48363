import type { AdminCall, AdminRequest, AdminResponse } from '@milena/admin-api';
import { authorizerRpcs } from '@milena/cluster-protocol';
import { isActiveBroker } from '@milena/metadata';
import { failure, success } from '@milena/model';
import { AccessDecision_Cause as AccessCause, type UserService } from '@milena/proto/admin/user';
import { decideAccess, parseAccessCheck } from '@milena/security';
import type { GatewayContext } from '../gateway-context';

/** Number of brokers that are tried if the request names none. Each may take the whole timeout of a call. */
const BROKERS_TRIED = 3;

const CAUSES = {
  'super.users': AccessCause.SUPER_USER,
  'allow.everyone.if.no.acl.found': AccessCause.ALLOW_EVERYONE,
  'no ACL allows it': AccessCause.NO_MATCHING_ACL,
} as const;

/** Decides an action twice with the cluster's ACLs: with a broker's authorizer configs, and with the gateway's. */
export async function explainAccess(
  context: GatewayContext,
  request: AdminRequest<typeof UserService, 'explainAccess'>,
  call: AdminCall,
): AdminResponse<typeof UserService, 'explainAccess'> {
  const { rules } = call.access;
  if (rules === undefined) return failure('SECURITY_DISABLED', 'no authorizer is configured');
  const action = parseAccessCheck(request);
  if (!action.ok) return action;
  const found = await authorizerConfig(context, request.brokerId, call);
  if (!found.ok) return found;
  const { brokerId, enabled, ...configs } = found.value;
  return success({
    decision: enabled
      ? decisionMessage(decideAccess({ ...rules, ...configs }, action.value, action.value))
      : { allowed: true, cause: AccessCause.NO_AUTHORIZER },
    brokerId,
    gatewayDecision: decisionMessage(decideAccess(rules, action.value, action.value)),
  });
}

async function authorizerConfig(context: GatewayContext, named: number | undefined, call: AdminCall) {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const active = [...metadata.value.image.brokers()].filter(isActiveBroker).map(({ id }) => id);
  let { error } = failure('BROKER_NOT_AVAILABLE', 'no broker is active');
  for (const brokerId of named === undefined ? active.slice(0, BROKERS_TRIED) : [named]) {
    const response = await context.callBroker(brokerId, authorizerRpcs.getAuthorizerConfig, {}, call);
    if (response.ok) return success({ brokerId, ...response.value });
    error = response.error;
  }
  return { ok: false, error } as const;
}

function decisionMessage({ isAllowed: allowed, by }: ReturnType<typeof decideAccess>) {
  return typeof by === 'string' ? { allowed, cause: CAUSES[by] } : { allowed, cause: AccessCause.ACL, acl: by };
}
