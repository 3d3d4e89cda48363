import { create, toBinary } from '@bufbuild/protobuf';
import type { ErrorName, Failure } from '@milena/model';
import { failureDetails } from '@milena/rpc';

/** The JSON form of a Connect protocol error. */
interface ConnectErrorJson {
  readonly code: string;
  readonly message?: string;
  readonly details?: readonly unknown[];
}

/** Kafka error names by Connect code, for errors that the Connect library raises before a handler is called. */
const REASONS: Readonly<Record<string, ErrorName>> = {
  invalid_argument: 'INVALID_REQUEST',
  resource_exhausted: 'MESSAGE_TOO_LARGE',
  unimplemented: 'UNSUPPORTED_VERSION',
  deadline_exceeded: 'REQUEST_TIMED_OUT',
  canceled: 'REQUEST_TIMED_OUT',
};

/**
 * Adds ErrorInfo to the body of an error response that has no details. Errors raised by the Connect library itself,
 * mainly for malformed JSON, lack them; errors from handlers already have them.
 */
export function withErrorDetails(body: Uint8Array): Uint8Array {
  const error = JSON.parse(Buffer.from(body).toString()) as ConnectErrorJson;
  if (error.details !== undefined && error.details.length > 0) return body;
  const code = REASONS[error.code] ?? 'UNKNOWN_SERVER_ERROR';
  return Buffer.from(JSON.stringify({ ...error, details: detailsJson({ code, message: error.message ?? '' }) }));
}

function detailsJson(failed: Failure): readonly unknown[] {
  return failureDetails(failed).map(({ desc, value }) => ({
    type: desc.typeName,
    value: Buffer.from(toBinary(desc, create(desc, value)))
      .toString('base64')
      .replace(/=+$/, ''),
  }));
}
