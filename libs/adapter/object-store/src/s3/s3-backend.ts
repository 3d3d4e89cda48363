import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { GetObjectCommandOutput } from '@aws-sdk/client-s3';
import { isObjectKey, OBJECT_KEYS_MAX, type ByteRange, type ObjectPage } from '@milena/platform';
import {
  StoreFailure,
  tooLarge,
  type ObjectContent,
  type StoreBackend,
  type StoreCall,
  type CopyKeys,
} from '../store-backend';
import { S3Connection, type S3Settings } from './s3-connection';
import { httpStatusOf, keyFailure } from './s3-failure';
import { parseS3Url, type S3Location } from './s3-location';

const RANGE_NOT_SATISFIABLE = 416;
/** The HTTP statuses with which a store that lacks DeleteObjects responds. */
const NO_SUCH_OPERATION = [405, 501];
/** The least part of a download that counts as progress. If each byte did, a response that trickles would never end. */
const PROGRESS_BYTES = 256 * 1024;

/** Reads the body of a response. Throws if the connection ends before the body does, or the body exceeds the limit. */
async function readBody(
  { Body, ContentLength = 0 }: GetObjectCommandOutput,
  bytesMax: number,
  call: StoreCall,
): Promise<Buffer> {
  const body = Body as Readable;
  let bytes = Buffer.allocUnsafeSlow(Math.min(ContentLength, bytesMax));
  let sizeBytes = 0;
  body.on('data', (piece: Buffer) => {
    const endBytes = sizeBytes + piece.length;
    if (Math.floor(endBytes / PROGRESS_BYTES) > Math.floor(sizeBytes / PROGRESS_BYTES)) call.reportProgress();
    if (endBytes > bytesMax) return void body.destroy(tooLarge(bytesMax));
    // A chunked response has no length.
    if (endBytes > bytes.length) bytes = Buffer.concat([bytes], Math.min(2 * endBytes, bytesMax));
    sizeBytes += piece.copy(bytes, sizeBytes);
  });
  await finished(body).catch((error: unknown) => {
    throw error instanceof StoreFailure ? error : new Error(`the response ended after ${sizeBytes} bytes`);
  });
  return bytes.subarray(0, sizeBytes);
}

/** The number of bytes that the response to a range request must have. Throws if the response is for other bytes. */
function bytesInRange(
  { ContentRange, ContentLength }: GetObjectCommandOutput,
  { position, length }: ByteRange,
): number {
  if (ContentRange === undefined && position === 0 && (ContentLength ?? Infinity) <= length) return ContentLength ?? 0;
  const [, first, objectBytes] = /^bytes (\d+)-\d+\/(\d+)$/.exec(ContentRange ?? '') ?? [];
  if (Number(first) !== position) throw new StoreFailure('rejected', 'the store ignores the Range header');
  return Math.min(length, Number(objectBytes) - position);
}

/** The objects below a prefix of a bucket in Amazon S3 or an S3-compatible service. */
export class S3Backend implements StoreBackend {
  readonly #connection: S3Connection;

  constructor(
    private readonly location: S3Location,
    settings: S3Settings,
  ) {
    this.#connection = new S3Connection(settings);
  }

  put(key: string, content: ObjectContent, { ifAbsent }: { ifAbsent: boolean }, call: StoreCall): Promise<void> {
    return this.#connection.sendOnce(call, async (client, { PutObjectCommand }) => {
      // The SDK does not hash a stream, which saves most of the CPU time of an upload.
      const Body = Readable.from(content.pieces, { objectMode: false });
      // The SDK does not notice a failure of the stream. The failure of the call aborts the request.
      const failure = new Promise<never>((_, reject) => Body.on('error', reject));
      const input = { ...this.#object(key), Body, ContentLength: content.sizeBytes };
      const command = new PutObjectCommand({ ...input, ...(ifAbsent && { IfNoneMatch: '*' }) });
      await Promise.race([client.send(command, { abortSignal: call.signal }), failure]).finally(() => Body.destroy());
    });
  }

  get(key: string, bytesMax: number, call: StoreCall): Promise<Buffer> {
    return this.#connection.send(call, async (client, { GetObjectCommand }) => {
      const response = await client.send(new GetObjectCommand(this.#object(key)), { abortSignal: call.signal });
      return readBody(response, bytesMax, call);
    });
  }

  getRange(key: string, range: ByteRange, call: StoreCall): Promise<Buffer> {
    return this.#connection.send(call, async (client, { GetObjectCommand }) => {
      const Range = `bytes=${range.position}-${range.position + range.length - 1}`;
      const response = await client
        .send(new GetObjectCommand({ ...this.#object(key), Range }), { abortSignal: call.signal })
        .catch((error: unknown) => {
          if (httpStatusOf(error) !== RANGE_NOT_SATISFIABLE) throw error;
        });
      if (response === undefined) return Buffer.alloc(0);
      const expectedBytes = bytesInRange(response, range);
      const bytes = await readBody(response, expectedBytes, call);
      // The caller would take a short result for the end of the object.
      if (bytes.length < expectedBytes) throw new Error(`the response ended after ${bytes.length} bytes`);
      return bytes;
    });
  }

  list(prefix: string, after: string | undefined, call: StoreCall): Promise<ObjectPage> {
    const { bucket: Bucket, prefix: base } = this.location;
    const StartAfter = after === undefined ? undefined : base + after;
    return this.#connection.send(call, async (client, { ListObjectsV2Command }) => {
      // S3 may return an empty page before the end, and a page may hold only objects that are not Milena's.
      for (let ContinuationToken: string | undefined; ;) {
        const input = { Bucket, Prefix: base + prefix, StartAfter, ContinuationToken, MaxKeys: OBJECT_KEYS_MAX };
        const page = await client.send(new ListObjectsV2Command(input), { abortSignal: call.signal });
        const { Contents = [], IsTruncated: hasMore, NextContinuationToken } = page;
        if (hasMore === undefined) throw new Error('the response is not a listing');
        const objects = Contents.map(({ Key = '', Size = 0 }) => ({ key: Key.slice(base.length), sizeBytes: Size }))
          .filter(({ key }) => isObjectKey(key) && key.startsWith(prefix) && key > (after ?? ''))
          .sort((a, b) => (a.key < b.key ? -1 : 1));
        if (objects.length > 0 || !hasMore) return { objects, hasMore };
        if ((NextContinuationToken ?? ContinuationToken) === ContinuationToken) throw new Error('the listing is stuck');
        ContinuationToken = NextContinuationToken;
        call.reportOpenEndedStep();
      }
    });
  }

  delete(keys: readonly string[], call: StoreCall): Promise<void> {
    return this.#connection.send(call, async (client, { DeleteObjectCommand, DeleteObjectsCommand }) => {
      const Objects = keys.map((key) => ({ Key: this.location.prefix + key }));
      const command = new DeleteObjectsCommand({ Bucket: this.location.bucket, Delete: { Objects, Quiet: true } });
      // The SDK sends a CRC-32 instead of the Content-MD5 header that many compatible stores require.
      command.middlewareStack.add(
        (next) => (args) => {
          const { headers, body } = args.request as { headers: Record<string, string>; body: string };
          headers['content-md5'] = createHash('md5').update(body).digest('base64');
          return next(args);
        },
        { step: 'build' },
      );
      const options = { abortSignal: call.signal };
      const response = await client.send(command, options).catch((error: unknown) => {
        if (!NO_SUCH_OPERATION.includes(httpStatusOf(error) ?? 0)) throw error;
      });
      const failure = response?.Errors?.map(keyFailure).find(({ kind }) => kind !== 'not-found');
      if (failure !== undefined) throw failure;
      for (const key of response === undefined ? keys : []) {
        await client.send(new DeleteObjectCommand(this.#object(key)), options).catch((error: unknown) => {
          if ((error as Error).name !== 'NoSuchKey') throw error;
        });
        call.reportProgress();
      }
    });
  }

  copyFrom(sourceUrl: string, { key, newKey }: CopyKeys, call: StoreCall): Promise<void> {
    const { bucket, prefix } = parseS3Url(sourceUrl);
    const source = { Bucket: bucket, Key: prefix + key };
    const options = { abortSignal: call.signal };
    return this.#connection.send(call, async (client, { CopyObjectCommand, GetObjectCommand }) => {
      const command = new CopyObjectCommand({ ...this.#object(newKey), CopySource: `${bucket}/${source.Key}` });
      const { CopyObjectResult } = await client.send(command, options).catch(async (error: unknown) => {
        // SeaweedFS reports a missing source as an invalid argument. A read then fails with NoSuchKey.
        if ((error as Error).name !== 'InvalidArgument') throw error;
        await client.send(new GetObjectCommand({ ...source, Range: 'bytes=0-0' }), options).catch((cause: unknown) => {
          // Any other error is about the source's bucket, which may be in another region.
          if ((cause as Error).name === 'NoSuchKey') throw cause;
        });
        throw error;
      });
      // S3 sends the status 200 before it copies, so only the body tells whether the copy was made.
      if (CopyObjectResult?.ETag === undefined) throw new Error('the response does not confirm the copy');
    });
  }

  #object(key: string): { Bucket: string; Key: string } {
    return { Bucket: this.location.bucket, Key: this.location.prefix + key };
  }
}
