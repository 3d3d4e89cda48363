import type { DescMessage, MessageInitShape } from '@bufbuild/protobuf';
import { errorInfo, type Failure } from '@milena/model';
import { BadRequestSchema, ErrorInfoSchema } from '@milena/proto/google/rpc/error_details';

/** The google.rpc.ErrorInfo domain whose reasons are Kafka error names. */
export const ERROR_DOMAIN = 'kafka.apache.org';
/** Maximum length of each text in the error details, which are sent in headers of limited size. */
const TEXT_CHARACTERS_MAX = 128;
const ENTRIES_MAX = 4;

/** A typed detail of an error (AIP-193), ready to be encoded. */
export interface FailureDetail<Schema extends DescMessage = DescMessage> {
  readonly desc: Schema;
  readonly value: MessageInitShape<Schema>;
}

/**
 * Builds the error details of a Failure: an ErrorInfo with the Kafka error name, its code and the affected resource,
 * and a BadRequest if request fields are invalid.
 */
export function failureDetails({ code, about = {}, violations = [] }: Failure): readonly FailureDetail[] {
  const metadata: Record<string, string> = { kafka_error_code: String(errorInfo(code).code) };
  for (const [key, value] of Object.entries(about).slice(0, ENTRIES_MAX)) metadata[key] = shortText(value);
  const info: FailureDetail<typeof ErrorInfoSchema> = {
    desc: ErrorInfoSchema,
    value: { reason: code, domain: ERROR_DOMAIN, metadata },
  };
  if (violations.length === 0) return [info];
  const fieldViolations = violations
    .slice(0, ENTRIES_MAX)
    .map(({ field, description }) => ({ field: shortText(field), description: shortText(description) }));
  const badRequest: FailureDetail<typeof BadRequestSchema> = { desc: BadRequestSchema, value: { fieldViolations } };
  return [info, badRequest];
}

function shortText(text: string): string {
  return wellFormed(text.slice(0, TEXT_CHARACTERS_MAX));
}

/** Replaces lone surrogates, on which encoders throw, by a round trip through UTF-8. */
export function wellFormed(text: string): string {
  return Buffer.from(text).toString();
}
