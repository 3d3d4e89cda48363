import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { anyPack, anyUnpack } from '@bufbuild/protobuf/wkt';
import { Metadata, type StatusObject } from '@grpc/grpc-js';
import { errorInfo, isErrorName, type Failure } from '@milena/model';
import { ErrorInfoSchema } from '@milena/proto/google/rpc/error_details';
import { StatusSchema } from '@milena/proto/google/rpc/status';
import { ERROR_DOMAIN, failureDetails, wellFormed } from './failure-details';
import { grpcStatusCode } from './grpc-status';

const DETAILS_KEY = 'grpc-status-details-bin';
/**
 * Maximum length of a status message. Status and details are sent in HTTP/2 headers, which peers may limit to 16 KiB.
 */
const MESSAGE_CHARACTERS_MAX = 1024;

/**
 * Converts a Failure to a gRPC status: the status code from the error table, plus google.rpc.Status details (AIP-193).
 */
export function failureStatus(failure: Failure): StatusObject {
  const code = grpcStatusCode(errorInfo(failure.code).grpcStatus);
  const message = wellFormed(failure.message.slice(0, MESSAGE_CHARACTERS_MAX));
  const details = failureDetails(failure).map(({ desc, value }) => anyPack(desc, create(desc, value)));
  const metadata = new Metadata();
  metadata.set(DETAILS_KEY, Buffer.from(toBinary(StatusSchema, create(StatusSchema, { code, message, details }))));
  return { code, details: message, metadata };
}

/**
 * Extracts the Failure from the details of a status; undefined if they are missing, malformed or of another error
 * domain.
 */
export function failureOfStatus(metadata: Metadata): Failure | undefined {
  const [bytes] = metadata.get(DETAILS_KEY);
  if (!Buffer.isBuffer(bytes)) return undefined;
  try {
    const { message, details } = fromBinary(StatusSchema, bytes);
    for (const detail of details) {
      const info = anyUnpack(detail, ErrorInfoSchema);
      if (info?.domain === ERROR_DOMAIN && isErrorName(info.reason)) return { code: info.reason, message };
    }
  } catch {
    // The details are not a valid google.rpc.Status. The status code and message still apply.
  }
  return undefined;
}
