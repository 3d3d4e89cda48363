import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps, type RequestOptions } from 'node:https';

/** The bytes that the responses of one lookup may still have. */
export interface ByteBudget {
  remaining: number;
}

/** Sends a GET request. The body is undefined if it exceeds the budget. Rejects if the connection fails. */
export async function httpGet(
  url: URL,
  options: RequestOptions,
  budget: ByteBudget,
): Promise<{ readonly status: number; readonly location: string | undefined; readonly body: string | undefined }> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (url.protocol === 'https:' ? getHttps : getHttp)(url, options, resolve).on('error', reject);
  });
  const status = response.statusCode ?? 0;
  const { location } = response.headers;
  const chunks: Buffer[] = [];
  for await (const chunk of response as AsyncIterable<Buffer>) {
    budget.remaining -= chunk.length;
    if (budget.remaining < 0) return { status, location, body: undefined };
    chunks.push(chunk);
  }
  return { status, location, body: Buffer.concat(chunks).toString() };
}
