import { ByteReader, MalformedInput } from '@milena/bytes';
import { invariant } from '@milena/model';
import type { Fields, Message, MessageInput } from '../field';
import { joinFrame } from '../frame';
import { FrameWriter } from '../frame-writer';
import { compileMessageReader } from '../message-reader';
import { compileMessageWriter } from '../message-writer';

/** The codec of a record key or value in an internal topic: a 16-bit version, then the fields of that version. */
export interface RecordSchema<F extends Fields> {
  readonly versionMin: number;
  readonly versionMax: number;
  /** The definition, which the check of the stored formats compares with its record. */
  readonly layout: { readonly fields: F; readonly flexibleFrom: number };
  encode(version: number, message: MessageInput<F>): Buffer;
  /**
   * Decodes a key or value. Throws MalformedInput for invalid bytes or an unknown version. Byte fields are views into
   * the input.
   */
  decode(bytes: Buffer): Message<F>;
}

/** The version range of a record schema. Flexible versions have compact lengths and tagged fields (KIP-482). */
export interface RecordVersions {
  readonly min: number;
  readonly max: number;
  readonly flexibleFrom?: number;
}

/** Creates the codec of a record key or value in an internal topic. */
export function defineRecordSchema<F extends Fields>(fields: F, versions: RecordVersions): RecordSchema<F> {
  const { min, max, flexibleFrom = Infinity } = versions;
  const codecs = Array.from({ length: max + 1 - min }, (_, index) => ({
    reader: compileMessageReader(fields, min + index, min + index >= flexibleFrom),
    writer: compileMessageWriter(fields, min + index, min + index >= flexibleFrom),
  }));
  return {
    versionMin: min,
    versionMax: max,
    layout: { fields, flexibleFrom },
    encode(version, message) {
      const codec = codecs[version - min];
      invariant(codec !== undefined, 'the record must have a schema for this version', { version });
      const writer = new FrameWriter();
      writer.out.int16(version);
      codec.writer.write(writer, message);
      return joinFrame(writer.finish());
    },
    decode(bytes) {
      const reader = new ByteReader(bytes);
      const version = reader.int16();
      const codec = codecs[version - min];
      if (codec === undefined) throw new MalformedInput(`unsupported record version ${version}`);
      return codec.reader.read(reader);
    },
  };
}
