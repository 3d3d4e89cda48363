import type { BrokerServer } from '@milena/broker-server';
import { joinFrame, type Api, type RequestInputOf, type ResponseOf } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';
import { ONLY_TURN } from '@milena/platform';

/** For requests that have a timeout. */
export const TIMEOUT = { timeoutMs: 30_000 } as const;
/** The last versions that call topics by their names. */
const VERSIONS: Readonly<Record<string, number>> = { Produce: 11, Fetch: 12, DeleteTopics: 5 };

/** Asks a broker as a client does, past sockets and faults. */
export async function ask<A extends Api>(
  server: BrokerServer,
  api: A,
  body: RequestInputOf<A>,
): Promise<ResponseOf<A>> {
  const apiVersion = VERSIONS[api.name] ?? api.versions.max;
  const request = api.encodeRequest({ apiVersion, correlationId: 0, clientId: 'milena-kafka' }, body);
  const from = { id: 0, listenerName: 'PLAINTEXT', remoteAddress: '127.0.0.1:0', principal: 'User:ANONYMOUS' };
  const answer = await server.handleRequest(request, { ...from, closed: new AbortController().signal }, ONLY_TURN);
  return api.decodeResponse(apiVersion, joinFrame(answer ?? [])).body as ResponseOf<A>;
}

/** The part of an answer, unless it has an error: that is thrown, behind `what` could not be done. */
export function granted<Part extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
  what: string,
  part: Part | undefined,
): Part {
  if (part?.errorCode === 0) return part;
  throw new Error([`cannot ${what}`, errorName(part?.errorCode ?? -1), part?.errorMessage ?? []].flat().join(': '));
}
