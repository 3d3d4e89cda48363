import type { DecodedPayload, Incompatibility, ResolvedSchema, Result, SchemaForms } from '@milena/model';

/** How the payloads of one call are laid out. */
export interface PayloadOptions {
  /**
   * With `confluent`, a payload is what follows the schema id in Confluent's wire format, so a Protobuf payload begins
   * with its message indexes. With `plain`, it is the encoded value alone.
   */
  readonly framing: 'confluent' | 'plain';
  /** The Protobuf message to use if the payload does not name one; undefined for the first message of the schema. */
  readonly messageName: string | undefined;
}

/**
 * Parses and compares untrusted schemas, and converts payloads with them, off the event loop and within limits on time,
 * memory and depth. No method rejects. A call fails with:
 * - INVALID_REQUEST if a schema is invalid. The message has the line and column, or the path, of the error.
 * - POLICY_VIOLATION if the call exceeded a limit. The message names the limit.
 * - THROTTLING_QUOTA_EXCEEDED if too many calls are queued. The caller may retry.
 * - UNKNOWN_SERVER_ERROR if the engine cannot run, e.g. because the installation is incomplete.
 */
export interface SchemaEngine {
  /** Checks a schema, and returns its canonical and normalized text. */
  parse(schema: ResolvedSchema): Promise<Result<SchemaForms>>;
  /** Returns at most 100 reasons why `reader` cannot read all data written with `writer`; none if it can. */
  compare(schemas: { reader: ResolvedSchema; writer: ResolvedSchema }): Promise<Result<readonly Incompatibility[]>>;
  /** Returns a Protobuf schema as a FileDescriptorProto in base64, and the text of any other schema unchanged. */
  serialize(schema: ResolvedSchema): Promise<Result<string>>;
  /**
   * Returns one result per payload. A payload that does not match the schema fails with INVALID_RECORD. Once a call
   * has used its share of output or CPU time, the remaining payloads fail with THROTTLING_QUOTA_EXCEEDED, and need another call.
   * A payload, or the call for its schema, fails with REQUEST_TIMED_OUT if it was stopped at the limit on CPU time or memory.
   */
  decode(
    schema: ResolvedSchema,
    payloads: readonly Uint8Array[],
    options: PayloadOptions,
  ): Promise<Result<readonly Result<DecodedPayload>[]>>;
  /** Returns one result per JSON text. A text that does not match the schema fails with INVALID_RECORD and its path. */
  encode(
    schema: ResolvedSchema,
    texts: readonly string[],
    options: PayloadOptions,
  ): Promise<Result<readonly Result<Uint8Array>[]>>;
}

/** Returns a principal's view of an engine that serves many. No principal's calls can keep those of the others from running. */
export type SharedSchemaEngine = (principal: string) => SchemaEngine;
