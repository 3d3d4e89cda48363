import type { StoreErrorKind } from '@milena/platform';
import { StoreFailure } from '../store-backend';

/** The error codes of S3 whose kind does not follow from the HTTP status. */
const KIND_OF_CODE = new Map<string, StoreErrorKind>([
  // Not every 404: that of a missing bucket or of a misconfigured proxy says nothing about the object.
  ['NoSuchKey', 'not-found'],
  ['AccessDenied', 'denied'],
  ['ExpiredToken', 'denied'],
  ['InvalidToken', 'denied'],
  ['TokenRefreshRequired', 'denied'],
  ['SlowDown', 'throttled'],
  ['InternalError', 'unavailable'],
  ['IncompleteBody', 'unavailable'],
  ['RequestTimeout', 'unavailable'],
]);

/** OpenSSL's codes for a certificate that no trusted CA has signed. */
const UNKNOWN_CA = /SELF_SIGNED_CERT|^UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT)/;

function kindOfStatus(status: number): StoreErrorKind {
  if (status === 401 || status === 403) return 'denied';
  if (status === 412) return 'exists';
  if (status === 429) return 'throttled';
  // 409 is a conflict with a concurrent write. With 2xx, the body of the response was cut off or malformed.
  const isTransient = status < 300 || status === 408 || status === 409 || (status >= 500 && status !== 501);
  return isTransient ? 'unavailable' : 'rejected';
}

/** The HTTP status of an error of the SDK, if a response caused the error. */
export function httpStatusOf(error: unknown): number | undefined {
  return (Object(error) as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;
}

/** The bucket's region, if the response that caused an error of the SDK names it. */
export function bucketRegionOf(error: unknown): string | undefined {
  const { $response, Region } = Object(error) as { $response?: { headers?: Record<string, string> }; Region?: string };
  const region = $response?.headers?.['x-amz-bucket-region'] ?? Region;
  // The region becomes part of a host name.
  return typeof region === 'string' && /^[a-z\d]+(-[a-z\d]+)*$/i.test(region) ? region : undefined;
}

/** Classifies an error of the SDK. An error without a response, such as a failed connection, is returned as it is. */
export function s3Failure(error: unknown): unknown {
  const { code = '' } = Object(error) as { code?: string };
  if (UNKNOWN_CA.test(code))
    return new StoreFailure(
      'unavailable',
      `the certificate has an unknown CA (${code}); set remote.log.storage.s3.ca.location`,
    );
  const status = httpStatusOf(error);
  if (status === undefined) return error;
  const { name, message } = error as Error;
  return new StoreFailure(KIND_OF_CODE.get(name) ?? kindOfStatus(status), `HTTP ${status} ${name}: ${message}`);
}

/** Classifies the error of one key in the response to DeleteObjects. */
export function keyFailure({ Key, Code, Message }: Partial<Record<'Key' | 'Code' | 'Message', string | undefined>>) {
  return new StoreFailure(KIND_OF_CODE.get(Code ?? '') ?? 'unavailable', `${Code} for ${Key}: ${Message}`);
}
