import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { createRequire } from 'node:module';
import type * as Sdk from '@aws-sdk/client-s3';
import { StoreFailure, type StoreCall } from '../store-backend';
import { bucketRegionOf, s3Failure } from './s3-failure';

/** How to reach S3. Credentials come only from the default chain of the AWS SDK. */
export interface S3Settings {
  /** The URL of an S3-compatible service, or undefined for Amazon S3. */
  readonly endpoint: string | undefined;
  /** If undefined: the SDK's sources for Amazon S3; `AWS_REGION` or else `us-east-1` for another endpoint. */
  readonly region: string | undefined;
  /** Whether the bucket is in the path instead of the host name. If undefined: whether there is an `endpoint`. */
  readonly isPathStyle: boolean | undefined;
  /** The PEM certificates of the CAs to trust. If undefined: those of Node. */
  readonly ca: string | undefined;
}

/**
 * The pool has no limit, so that reads never wait for the connections of uploads; the callers limit their requests.
 * Idle connections are closed before S3, a load balancer or a NAT gateway drops them.
 */
const AGENT_OPTIONS = { keepAlive: true, maxSockets: Infinity, maxFreeSockets: 64, timeout: 5_000 };
/** A page of a listing is smaller, even with 1,000 keys of 1,024 characters that XML must escape. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024;
const CREDENTIAL_PARTS = ['accessKeyId', 'secretAccessKey', 'sessionToken'] as const;
/** The client passes this on to its credential chain, which would otherwise read each file once per process. */
const CREDENTIAL_CHAIN_OPTIONS = { ignoreCache: true };
const ignore = () => {};

type Request<T> = (client: Sdk.S3Client, sdk: typeof Sdk) => Promise<T>;
type Credentials = Awaited<ReturnType<Sdk.S3Client['config']['credentials']>>;
/** `outdated`: the request failed, and the connection has since changed its region or its credentials. */
type Attempt<T> =
  | { readonly kind: 'served'; readonly value: T }
  | { readonly kind: 'outdated'; readonly failure: unknown; readonly change: string };

/** Reads the body of a response other than an object's content. The SDK would buffer a body of any size. */
async function collectResponse(body: AsyncIterable<Buffer>): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of body) {
    sizeBytes += piece.length;
    if (sizeBytes > RESPONSE_BYTES_MAX) throw new Error(`the response is larger than ${RESPONSE_BYTES_MAX} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

/**
 * The client of the AWS SDK for one bucket. Loading the SDK blocks the event loop for about 300 ms of CPU time. The constructor does
 * it, because at the first request a broker has a session, which it would lose on a busy machine.
 */
export class S3Connection {
  readonly #agents: { readonly httpAgent: HttpAgent; readonly httpsAgent: HttpsAgent };
  readonly #sdk = createRequire(__filename)('@aws-sdk/client-s3') as typeof Sdk;
  #client: Sdk.S3Client | undefined;
  /** The region that S3 has named for the bucket. A restore may read a bucket outside the configured region. */
  #bucketRegion: string | undefined;

  constructor(private readonly settings: S3Settings) {
    this.#agents = {
      httpAgent: new HttpAgent(AGENT_OPTIONS),
      httpsAgent: new HttpsAgent({ ...AGENT_OPTIONS, ca: settings.ca }),
    };
  }

  /**
   * Runs `request`, and classifies its error. If the error shows that the bucket is in another region or that the
   * credentials were replaced, later requests use the new ones, and this one is repeated once.
   */
  async send<T>(call: StoreCall, request: Request<T>): Promise<T> {
    const first = await this.#attempt(call, request);
    const last = first.kind === 'outdated' ? await this.#attempt(call, request) : first;
    if (last.kind === 'outdated') throw last.failure;
    return last.value;
  }

  /** Like `send`, for a request whose body can be read only once. It fails as `unavailable` instead of being repeated. */
  async sendOnce<T>(call: StoreCall, request: Request<T>): Promise<T> {
    const attempt = await this.#attempt(call, request);
    if (attempt.kind === 'outdated') throw new StoreFailure('unavailable', `${attempt.change}; try again`);
    return attempt.value;
  }

  async #attempt<T>(call: StoreCall, request: Request<T>): Promise<Attempt<T>> {
    const client = (this.#client ??= this.#createClient());
    call.reportProgress();
    const region = await client.config.region().catch(() => {
      throw new StoreFailure('rejected', 'the region is missing or invalid; set remote.log.storage.s3.region');
    });
    const credentials = await this.#findCredentials(client, call);
    call.signal.throwIfAborted();
    try {
      return { kind: 'served', value: await request(client, this.#sdk) };
    } catch (error) {
      const failure = s3Failure(error);
      const bucketRegion = bucketRegionOf(error) ?? region;
      // The SDK's `followRegionRedirects` would send every request to the wrong region first.
      if (bucketRegion !== region) {
        this.#bucketRegion = bucketRegion;
        if (this.#client === client) this.#client = undefined;
        return { kind: 'outdated', failure, change: `the bucket is in the region ${bucketRegion}` };
      }
      const isDenied = failure instanceof StoreFailure && failure.kind === 'denied';
      if (isDenied && (await this.#tryNewCredentials(credentials)))
        return { kind: 'outdated', failure, change: 'the credentials have changed' };
      throw failure;
    }
  }

  /**
   * Switches to the credentials that a new lookup finds, if they differ. The SDK renews only those with an expiry time,
   * which the keys in a credentials file never have.
   */
  async #tryNewCredentials(denied: Credentials): Promise<boolean> {
    if (denied.expiration !== undefined) return false;
    const client = this.#createClient();
    const found = await client.config.credentials().catch(() => denied);
    // An unchanged client stays, because it has learned the skew of this machine's clock.
    if (CREDENTIAL_PARTS.every((part) => found[part] === denied[part])) return false;
    this.#client = client;
    return true;
  }

  /** The SDK cannot abort a lookup, and lets later requests wait for the same one. Only a new client starts another. */
  async #findCredentials(client: Sdk.S3Client, { signal }: StoreCall): Promise<Credentials> {
    const discard = () => {
      if (this.#client === client) this.#client = undefined;
    };
    signal.addEventListener('abort', discard);
    try {
      return await client.config.credentials();
    } catch (error) {
      throw new StoreFailure('denied', `failed to get AWS credentials: ${(error as Error).message}`);
    } finally {
      signal.removeEventListener('abort', discard);
    }
  }

  #createClient(): Sdk.S3Client {
    const { endpoint, isPathStyle } = this.settings;
    const fallbackRegion = endpoint === undefined ? undefined : process.env['AWS_REGION'] || 'us-east-1';
    const region = this.#bucketRegion ?? this.settings.region ?? fallbackRegion;
    return new this.#sdk.S3Client({
      ...(endpoint !== undefined && { endpoint }),
      ...(region !== undefined && { region }),
      ...CREDENTIAL_CHAIN_OPTIONS,
      forcePathStyle: isPathStyle ?? endpoint !== undefined,
      maxAttempts: 1,
      // Several compatible stores reject the SDK's checksums, and Milena's objects have their own.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
      requestHandler: this.#agents,
      streamCollector: collectResponse,
      // Without a logger, the SDK writes plain text into the broker's JSON log when an upload fails.
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    });
  }
}
