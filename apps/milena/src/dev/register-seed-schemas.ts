import { once } from 'node:events';
import { request as httpRequest, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import { CommandFailure } from '@milena/cli-runtime';
import type { ClientSecurity } from '@milena/cli-runtime/kafka';
import type { Endpoint } from '@milena/model';
import type { SeedSchema } from '@milena/seed';

const TIMEOUT_MS = 30_000;

/** Registers schemas through the REST API of a registry that is ready. One that exists keeps its id. Throws a CommandFailure. */
export async function registerSeedSchemas(
  schemas: readonly SeedSchema[],
  { host, port }: Endpoint,
  { tls, sasl }: ClientSecurity,
): Promise<void> {
  for (const { subject, path, body } of schemas) {
    const request = (tls === undefined ? httpRequest : httpsRequest)({
      ...tls?.options(host),
      ...(sasl && { auth: `${sasl.username}:${sasl.password}` }),
      host,
      port,
      path,
      method: 'POST',
      headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    }).end(body);
    const failure = `cannot register subject ${subject}`;
    const { statusCode, message } = await responseOf(request).catch((cause: Error) => {
      throw new CommandFailure(1, `${failure}: ${cause.message}`, { cause });
    });
    if (statusCode !== 200) throw new CommandFailure(2, `${failure}: ${message}`);
  }
}

async function responseOf(request: ClientRequest) {
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const { message } = JSON.parse(await text(response)) as { readonly message?: string };
  return { statusCode: response.statusCode, message };
}
