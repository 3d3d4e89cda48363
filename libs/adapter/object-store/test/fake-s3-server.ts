import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

type Handler = (request: IncomingMessage, response: ServerResponse) => unknown;

/** Sends an error response of S3. */
export function sendError(response: ServerResponse, status: number, code: string): void {
  response.writeHead(status).end(`<Error><Code>${code}</Code><Message>text of ${code}</Message></Error>`);
}

/** The part of the S3 API that the store uses, with path-style URLs and without authentication. */
export class FakeS3Server {
  /** By `bucket/key`. */
  readonly objects = new Map<string, Buffer>();
  /** Handlers that replace S3's behaviour, each for one request. */
  readonly script: Handler[] = [];
  readonly requests: IncomingMessage[] = [];
  /** Checks each request that is not scripted. Returns true after it has sent an error. */
  refuses: (request: IncomingMessage, response: ServerResponse) => boolean = () => false;
  readonly #server = createServer((request, response) => {
    this.requests.push(request);
    const scripted = this.script.shift();
    if (scripted !== undefined) return void scripted(request, response);
    buffer(request).then(
      (body) => this.refuses(request, response) || this.#serve(request, body, response),
      () => {},
    );
  });

  /** Resolves to the endpoint. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  #serve({ method, url = '', headers }: IncomingMessage, body: Buffer, response: ServerResponse): unknown {
    const { pathname, searchParams } = new URL(url, 'http://host');
    const name = pathname.slice(1);
    if (searchParams.has('list-type')) return response.end(this.#listing(name, searchParams));
    if (searchParams.has('delete')) {
      const isIntact = headers['content-md5'] === createHash('md5').update(body).digest('base64');
      if (!isIntact) return sendError(response, 400, 'MissingContentMD5');
      for (const [, key] of body.toString().matchAll(/<Key>(.*?)<\/Key>/g)) this.objects.delete(`${name}${key}`);
      return response.end('<DeleteResult></DeleteResult>');
    }
    if (method === 'GET') return this.#get(name, headers.range, response);
    if (headers['if-none-match'] === '*' && this.objects.has(name))
      return sendError(response, 412, 'PreconditionFailed');
    const source = headers['x-amz-copy-source'] as string | undefined;
    const content = source === undefined ? body : this.objects.get(source);
    if (content === undefined) return sendError(response, 404, 'NoSuchKey');
    this.objects.set(name, content);
    return response.end(source === undefined ? '' : '<CopyObjectResult><ETag>"tag"</ETag></CopyObjectResult>');
  }

  #get(name: string, range: string | undefined, response: ServerResponse): unknown {
    const content = this.objects.get(name);
    if (content === undefined) return sendError(response, 404, 'NoSuchKey');
    if (range === undefined) return response.end(content);
    const [first = 0, last = 0] = range.slice('bytes='.length).split('-').map(Number);
    if (first >= content.length) return sendError(response, 416, 'InvalidRange');
    const part = content.subarray(first, last + 1);
    const contentRange = `bytes ${first}-${first + part.length - 1}/${content.length}`;
    return response.writeHead(206, { 'content-range': contentRange }).end(part);
  }

  #listing(bucket: string, query: URLSearchParams): string {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const keys = [...this.objects.keys()]
      .filter((name) => name.startsWith(`${bucket}${query.get('prefix')}`))
      .map((name) => name.slice(bucket.length))
      .filter((key) => key > after)
      .sort();
    const page = keys.slice(0, Number(query.get('max-keys')));
    const entry = (key: string) => `<Key>${key}</Key><Size>${this.objects.get(bucket + key)?.length}</Size>`;
    const contents = page.map((key) => `<Contents>${entry(key)}</Contents>`).join('');
    const token = `<NextContinuationToken>${page.at(-1)}</NextContinuationToken>`;
    return `<ListBucketResult><IsTruncated>${keys.length > page.length}</IsTruncated>${token}${contents}</ListBucketResult>`;
  }
}

/** Makes the SDK's credential chain independent of the machine, and finds these credentials in the environment. */
export function useTestCredentials(): void {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, {
    AWS_ACCESS_KEY_ID: 'test-key',
    AWS_SECRET_ACCESS_KEY: 'test-secret',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_EC2_METADATA_DISABLED: 'true',
  });
}
