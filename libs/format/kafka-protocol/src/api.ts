import { ByteReader } from '@milena/bytes';
import { invariant } from '@milena/model';
import type { Fields, Message, MessageInput } from './field';
import { joinFrame, type Frame } from './frame';
import { FrameWriter } from './frame-writer';
import { compileMessageParts } from './message-parts';
import { compileMessageReader, skipTaggedFields, type ElementLimit, type MessageReader } from './message-reader';
import { compileMessageWriter, type MessageWriter } from './message-writer';
import { requestElementsMax } from './request-elements-max';
import { writeRequestHeader, type RequestHeader } from './request-header';
import { includesVersion, type VersionRange } from './version-range';

/** The definition of a Kafka API: its key, versions, and the fields of its request and response. */
export interface ApiDefinition<Q extends Fields, S extends Fields> {
  readonly key: number;
  readonly name: string;
  /** The versions that have a schema. All of them are advertised in ApiVersions. */
  readonly versions: VersionRange;
  /** The first version that is served. Older versions are only decoded, to respond with UNSUPPORTED_VERSION. */
  readonly servedSince?: number;
  /** The first flexible version, with compact lengths and tagged fields (KIP-482). Absent if there is none. */
  readonly flexibleSince?: number;
  /**
   * Whether the response header is always version 0, because the client parses it before it knows the broker's
   * versions.
   */
  readonly plainResponseHeader?: boolean;
  readonly request: Q;
  readonly response: S;
}

/** The codec of a Kafka API: encodes and decodes its requests and responses in every version. */
export interface Api<Q extends Fields = Fields, S extends Fields = Fields> {
  readonly key: number;
  readonly name: string;
  readonly versions: VersionRange;
  readonly servedSince: number;
  readonly isFlexible: (version: number) => boolean;
  readonly request: Q;
  readonly response: S;
  /** Decodes a request body after the fixed part of its header has been read. Throws MalformedInput. */
  decodeRequest(reader: ByteReader, version: number): Message<Q>;
  encodeRequest(header: Omit<RequestHeader, 'apiKey'>, body: MessageInput<Q>): Buffer;
  /** Encodes a response, including its header. */
  encodeResponse(version: number, correlationId: number, body: MessageInput<S>): Frame;
  /** The bytes of `encodeResponse`, encoded lazily in parts; undefined if the response is small enough to encode at once. */
  encodeResponseInParts(version: number, correlationId: number, body: MessageInput<S>): Iterable<Frame> | undefined;
  /** Decodes a response, including its header. Throws MalformedInput, also if it exceeds `limit`. */
  decodeResponse(
    version: number,
    frame: Buffer,
    limit?: ElementLimit,
  ): { readonly correlationId: number; readonly body: Message<S> };
}

/** The decoded request of an API. */
export type RequestOf<A> = A extends Api<infer Q, infer _S> ? Message<Q> : never;
/** The input type for encoding the request of an API. */
export type RequestInputOf<A> = A extends Api<infer Q, infer _S> ? MessageInput<Q> : never;
/** The decoded response of an API. */
export type ResponseOf<A> = A extends Api<infer _Q, infer S> ? Message<S> : never;
/** The input type for encoding the response of an API. */
export type ResponseInputOf<A> = A extends Api<infer _Q, infer S> ? MessageInput<S> : never;

interface Codec<F extends Fields> {
  readonly reader: MessageReader<F>;
  readonly writer: MessageWriter<F>;
}

/** Creates the codec of an API from its definition. Each version is compiled on first use. */
export function defineApi<Q extends Fields, S extends Fields>(definition: ApiDefinition<Q, S>): Api<Q, S> {
  const { key, name, versions, flexibleSince = Infinity } = definition;
  const isFlexible = (version: number) => version >= flexibleSince;
  const compiled = <F extends Fields>(fields: F, limit?: ElementLimit) => {
    const codecs: Codec<F>[] = [];
    return (version: number): Codec<F> => {
      invariant(includesVersion(versions, version), 'the API must have a schema for this version', { name, version });
      return (codecs[version] ??= {
        reader: compileMessageReader(fields, version, isFlexible(version), limit),
        writer: compileMessageWriter(fields, version, isFlexible(version)),
      });
    };
  };
  const requestCodec = compiled(definition.request, { name: `${name} request`, elementsMax: requestElementsMax(name) });
  const responseCodec = compiled(definition.response);
  const responseParts: ReturnType<typeof compileMessageParts>[] = [];
  const hasTaggedHeader = (version: number) => isFlexible(version) && definition.plainResponseHeader !== true;
  const responseWriter = (version: number, correlationId: number): FrameWriter => {
    const writer = new FrameWriter();
    writer.out.int32(correlationId);
    if (hasTaggedHeader(version)) writer.out.unsignedVarint(0);
    return writer;
  };
  return {
    key,
    name,
    versions,
    servedSince: definition.servedSince ?? versions.min,
    isFlexible,
    request: definition.request,
    response: definition.response,
    decodeRequest(reader, version) {
      if (isFlexible(version)) skipTaggedFields(reader);
      return requestCodec(version).reader.read(reader);
    },
    encodeRequest(header, body) {
      const writer = new FrameWriter();
      writeRequestHeader(writer.out, { ...header, apiKey: key }, isFlexible(header.apiVersion));
      requestCodec(header.apiVersion).writer.write(writer, body);
      return joinFrame(writer.finish());
    },
    encodeResponse(version, correlationId, body) {
      const writer = responseWriter(version, correlationId);
      responseCodec(version).writer.write(writer, body);
      return writer.finish();
    },
    encodeResponseInParts(version, correlationId, body) {
      invariant(includesVersion(versions, version), 'no schema for this version', { name, version });
      const parts = (responseParts[version] ??= compileMessageParts(definition.response, version, isFlexible(version)));
      return parts(body, () => responseWriter(version, correlationId));
    },
    decodeResponse(version, frame, limit) {
      const reader = new ByteReader(frame);
      const correlationId = reader.int32();
      if (hasTaggedHeader(version)) skipTaggedFields(reader);
      return { correlationId, body: responseCodec(version).reader.read(reader, limit) };
    },
  };
}
