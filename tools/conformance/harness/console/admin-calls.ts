// Calls of the admin API as JSON over HTTP, to set up a cluster and to verify what the console did.
import type { Cluster } from '../cluster.ts';
import { expect } from '../process.ts';
import { httpSecurity, httpUrl } from '../secured/client-security.ts';

/** Returns a function that calls a method such as `TopicService/CreateTopic`, and throws if the call fails. */
export function adminCalls(baseUrl: string): (method: string, request?: object) => Promise<any> {
  return async (method, request = {}) => {
    const response = await fetch(`${baseUrl}milena.admin.v1.${method}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...httpSecurity() },
      body: JSON.stringify(request),
    });
    const text = await response.text();
    expect(response.ok, `${method} failed: ${text}`);
    return JSON.parse(text);
  };
}

/** The URL of the console on the first gateway of a cluster. */
export const consoleUrl = (cluster: Cluster) =>
  `${httpUrl(cluster.listener('gateway', cluster.ids('gateway')[0], 'HTTP'))}/`;
