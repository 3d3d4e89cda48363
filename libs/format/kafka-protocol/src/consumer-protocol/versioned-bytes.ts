import { ByteReader, MalformedInput } from '@milena/bytes';
import { invariant } from '@milena/model';
import type { Fields, Message, MessageInput } from '../field';
import { joinFrame } from '../frame';
import { FrameWriter } from '../frame-writer';
import { compileMessageReader } from '../message-reader';
import { compileMessageWriter } from '../message-writer';
import { requestElementsMax } from '../request-elements-max';

/** A subscription is opaque bytes in its request, so the request's limit does not count its elements. */
const LIMIT = { name: 'consumer protocol message', elementsMax: requestElementsMax('Metadata') };

/**
 * The codec of an embedded client protocol message: a 16-bit version, then the fields of that version. Never flexible.
 */
export interface VersionedBytes<F extends Fields> {
  readonly versionMax: number;
  encode(version: number, message: MessageInput<F>): Buffer;
  /**
   * Decodes a message. A later version only appends fields, so one above `upToVersion` (default: `versionMax`) is read
   * as that version. Throws MalformedInput.
   */
  decode(bytes: Buffer, upToVersion?: number): Message<F>;
}

/** Creates the codec of an embedded message with versions 0 to `versionMax`. */
export function defineVersionedBytes<F extends Fields>(fields: F, versionMax: number): VersionedBytes<F> {
  const versions = Array.from({ length: versionMax + 1 }, (_, version) => ({
    reader: compileMessageReader(fields, version, false, LIMIT),
    writer: compileMessageWriter(fields, version, false),
  }));
  return {
    versionMax,
    encode(version, message) {
      const codec = versions[version];
      invariant(codec !== undefined, 'the message must have a schema for this version', { version });
      const writer = new FrameWriter();
      writer.out.int16(version);
      codec.writer.write(writer, message);
      return joinFrame(writer.finish());
    },
    decode(bytes, upToVersion = versionMax) {
      const reader = new ByteReader(bytes);
      const version = reader.int16();
      const codec = versions[Math.min(version, upToVersion)];
      if (codec === undefined) throw new MalformedInput(`invalid consumer protocol version ${version}`);
      return codec.reader.read(reader);
    },
  };
}
