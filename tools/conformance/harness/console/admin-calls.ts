// Calls of the admin API as JSON over HTTP, to set up a cluster and to verify what the console did.
import type { AdminMethod, AdminRequest, FullAdminResponse } from '../clients/admin-messages.ts';
import type { Cluster } from '../cluster.ts';
import { expect } from '../process.ts';
import { httpSecurity, httpUrl } from '../secured/client-security.ts';

/** Calls a method of the admin API through a gateway's HTTP listener. */
export type HttpAdminCall = <Method extends AdminMethod>(
  method: Method,
  request?: AdminRequest<Method>,
) => Promise<FullAdminResponse<Method>>;

/** Returns a function that calls a method such as `TopicService/CreateTopic`, and throws if the call fails. */
export function adminCalls(baseUrl: string): HttpAdminCall {
  return async (method, request) => {
    const response = await fetch(`${baseUrl}milena.admin.v1.${method}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...httpSecurity() },
      body: JSON.stringify(request ?? {}),
    });
    const text = await response.text();
    expect(response.ok, `${method} failed: ${text}`);
    return JSON.parse(text);
  };
}

/** The URL of the console on the first gateway of a cluster. */
export const consoleUrl = (cluster: Cluster) =>
  `${httpUrl(cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP'))}/`;
