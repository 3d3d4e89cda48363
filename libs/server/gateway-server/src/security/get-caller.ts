import { pageOf, requestedPage, type AdminCall, type PageFields } from '@milena/admin-api';
import { success } from '@milena/model';
import { grantedPatterns } from '@milena/security';
import type { GatewayContext } from '../gateway-context';

/** Describes the caller and what this gateway allows it. */
export function getCaller(
  { server, grpcListener }: GatewayContext,
  request: PageFields,
  { principal, access }: AdminCall,
) {
  const page = requestedPage(request, 'permissions');
  if (!page.ok) return page;
  const { restriction } = access;
  const granted = restriction ? grantedPatterns(restriction.rules, restriction.caller, page.value.after) : [];
  const { items, nextPageToken } = pageOf(granted, page.value, ({ key }) => key);
  return success({
    principal,
    authorizerEnabled: access.isChecked,
    superUser: access.isChecked && restriction === undefined,
    allowedWithoutAcl: access.rules?.allowsWithoutAcl ?? false,
    clusterOperations: access.allowedOperations('CLUSTER'),
    permissions: items.map(({ key: _key, ...permission }) => permission),
    nextPageToken,
    readOnly: server.boolean('admin.read.only'),
    docsUrl: server.string('admin.docs.url'),
    traceUrlTemplate: server.string('admin.trace.url.template'),
    grpcPort: grpcListener.port,
    grpcTls: grpcListener.hasTls,
  });
}
