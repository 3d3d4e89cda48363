import type { BrokerServer } from '@milena/broker-server';
import { joinFrame, type Api, type RequestInputOf, type ResponseOf } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';
import { ONLY_TURN } from '@milena/platform';
import { PROBE_PRINCIPAL } from '../cluster/server-config';

/** The `timeoutMs` field for requests that have one. */
export const TIMEOUT = { timeoutMs: 30_000 } as const;
/** The last API versions that identify topics by name instead of id. */
const VERSIONS: Readonly<Record<string, number>> = { Produce: 11, Fetch: 12, DeleteTopics: 5 };

/** Sends a request directly to a broker's request handler, bypassing sockets and injected faults. */
export async function sendDirectRequest<A extends Api>(
  server: BrokerServer,
  api: A,
  body: RequestInputOf<A>,
): Promise<ResponseOf<A>> {
  const apiVersion = VERSIONS[api.name] ?? api.versions.max;
  const request = api.encodeRequest({ apiVersion, correlationId: 0, clientId: 'milena-kafka' }, body);
  const connection = {
    id: 0,
    listenerName: 'PLAINTEXT',
    remoteAddress: '127.0.0.1:0',
    principal: PROBE_PRINCIPAL,
    closed: new AbortController().signal,
    markAuthenticated() {},
    closeAfterResponse() {},
  };
  const response = await server.handleRequest(request, connection, ONLY_TURN);
  return api.decodeResponse(apiVersion, joinFrame(response ?? [])).body as ResponseOf<A>;
}

/** Returns a response entry if its error code is NONE. Otherwise throws `cannot <what>: <error>`. */
export function requireSuccess<Part extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
  what: string,
  part: Part | undefined,
): Part {
  if (part?.errorCode === 0) return part;
  throw new Error([`cannot ${what}`, errorName(part?.errorCode ?? -1), part?.errorMessage ?? []].flat().join(': '));
}
