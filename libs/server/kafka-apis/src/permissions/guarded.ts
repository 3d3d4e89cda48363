import { errorResponseOf, type Api } from '@milena/kafka-protocol';
import { invariant } from '@milena/model';
import { withoutSecrets } from '@milena/security';
import type { ApiHandler, NodeRequestContext } from '../api-handler';
import { errorsIn } from '../errors-in';
import { CLUSTER_PERMISSIONS } from './cluster-permissions';
import { GROUP_PERMISSIONS } from './group-permissions';
import { TOPIC_PERMISSIONS } from './topic-permissions';
import { TRANSACTION_PERMISSIONS } from './transaction-permissions';

const PERMISSIONS = [...TOPIC_PERMISSIONS, ...GROUP_PERMISSIONS, ...TRANSACTION_PERMISSIONS, ...CLUSTER_PERMISSIONS];

/**
 * Wraps a handler with the ACL checks of its API, which apply if an authorizer is configured, and with auditing of
 * changes. Throws at start-up if the API has no permission rule.
 */
export function guarded<Context extends NodeRequestContext>(
  handler: ApiHandler<Api, Context>,
): ApiHandler<Api, Context> {
  type Handle = ApiHandler<Api, Context>['handle'];
  const { api } = handler;
  const permission = PERMISSIONS.find((each) => each.api.key === api.key);
  invariant(permission !== undefined, 'every API must have a permission rule', { api: api.name });
  const unchecked: Handle = (request, context) => handler.handle(request, context);
  const audited: Handle = async (request, context) => {
    // The guards remove denied items. A request with none left changes nothing, and its denials are already audited.
    const lists = Object.values(request).filter(Array.isArray);
    if (lists.length > 0 && lists.every((list) => list.length === 0)) return handler.handle(request, context);
    const { principal, remoteAddress } = context.connection;
    const change = {
      event: 'change',
      principal,
      remoteAddress,
      api: api.name,
      request: withoutSecrets(request),
    } as const;
    if (!context.ports.admitChange(change))
      return errorResponseOf(api, context.apiVersion, request, 'THROTTLING_QUOTA_EXCEEDED');
    const response = await handler.handle(request, context);
    context.ports.audit({ ...change, errors: [...new Set(errorsIn(response))] });
    return response;
  };
  const carryOut: Handle = permission.isChange ? audited : unchecked;
  const checked = permission.guards.reduceRight<Handle>(
    (next, guard) => (request, context) => guard(request, context, async (allowed) => next(allowed, context)),
    carryOut,
  );
  return {
    ...handler,
    handle: (request, context) => (context.access.isChecked ? checked : carryOut)(request, context),
  };
}
