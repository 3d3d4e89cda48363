import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { createRequire } from 'node:module';
import type * as Sdk from '@aws-sdk/client-s3';
import { StoreFailure, type StoreCall } from '../store-backend';
import { s3Failure } from './s3-failure';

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
const ignore = () => {};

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
 * The client of the AWS SDK. Loading the SDK blocks the event loop for about 300 ms of CPU time. The constructor does
 * it, because at the first request a broker has a session, which it would lose on a busy machine.
 */
export class S3Connection {
  readonly #agents: { readonly httpAgent: HttpAgent; readonly httpsAgent: HttpsAgent };
  readonly #sdk = createRequire(__filename)('@aws-sdk/client-s3') as typeof Sdk;
  #client: Sdk.S3Client | undefined;

  constructor(private readonly settings: S3Settings) {
    this.#agents = {
      httpAgent: new HttpAgent(AGENT_OPTIONS),
      httpsAgent: new HttpsAgent({ ...AGENT_OPTIONS, ca: settings.ca }),
    };
  }

  /** Runs `request` once there are credentials, and classifies its error. */
  async send<T>(call: StoreCall, request: (client: Sdk.S3Client, sdk: typeof Sdk) => Promise<T>): Promise<T> {
    const client = (this.#client ??= this.#createClient());
    call.reportProgress();
    await client.config.region().catch(() => {
      throw new StoreFailure('rejected', 'the region is missing or invalid; set remote.log.storage.s3.region');
    });
    await this.#findCredentials(client, call);
    call.signal.throwIfAborted();
    return request(client, this.#sdk).catch((error: unknown) => {
      throw s3Failure(error);
    });
  }

  /** The SDK cannot abort a lookup, and lets later requests wait for the same one. Only a new client starts another. */
  async #findCredentials(client: Sdk.S3Client, { signal }: StoreCall): Promise<void> {
    const discard = () => {
      if (this.#client === client) this.#client = undefined;
    };
    signal.addEventListener('abort', discard);
    try {
      await client.config.credentials();
    } catch (error) {
      throw new StoreFailure('denied', `failed to get AWS credentials: ${(error as Error).message}`);
    } finally {
      signal.removeEventListener('abort', discard);
    }
  }

  #createClient(): Sdk.S3Client {
    const { endpoint, isPathStyle } = this.settings;
    const fallbackRegion = endpoint === undefined ? undefined : process.env['AWS_REGION'] || 'us-east-1';
    const region = this.settings.region ?? fallbackRegion;
    return new this.#sdk.S3Client({
      ...(endpoint !== undefined && { endpoint }),
      ...(region !== undefined && { region }),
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
