import type { Fields } from './field';
import type { Frame } from './frame';
import { FrameWriter } from './frame-writer';
import { compileMessageWriter, fieldWriters, writeTaggedFields } from './message-writer';

/** Array elements of one part: about a millisecond of encoding. */
const PART_ELEMENTS = 1000;

type Item = Readonly<Record<string, unknown>>;

/** The part that is being written. */
interface Part {
  writer: FrameWriter;
  elements: number;
}

interface PartsWriter {
  /** Counts a message and the elements of its arrays, but stops soon after PART_ELEMENTS. */
  count(message: Item): number;
  /** Writes a message at once. */
  write(writer: FrameWriter, message: Item): void;
  /** Writes a message and yields every part that becomes full. */
  parts(part: Part, message: Item): Iterable<Frame>;
}

/**
 * Compiles an encoder that produces the bytes of `compileMessageWriter` lazily, in parts, so that the caller can yield to the
 * event loop between them. `begin` returns the writer of the first part. A message that fits into one part gives undefined.
 */
export function compileMessageParts(fields: Fields, version: number, flexible: boolean) {
  const root = partsWriter(fields, version, flexible);
  function* parts(writer: FrameWriter, message: Item): Iterable<Frame> {
    const part = { writer, elements: 0 };
    yield* root.parts(part, message);
    yield part.writer.finish();
  }
  return (message: Item, begin: () => FrameWriter): Iterable<Frame> | undefined =>
    root.count(message) > PART_ELEMENTS ? parts(begin(), message) : undefined;
}

function partsWriter(fields: Fields, version: number, flexible: boolean): PartsWriter {
  const { inLine, tagged } = fieldWriters(fields, version, flexible);
  const entries = inLine.map((field) => {
    const shape = fields[field.name]?.shape;
    return { ...field, element: shape?.kind === 'array' ? partsWriter(shape.fields, version, flexible) : undefined };
  });
  const arrays = entries.flatMap(({ name, element }) => (element === undefined ? [] : [{ name, element }]));
  return {
    write: compileMessageWriter(fields, version, flexible).write as PartsWriter['write'],
    count(message) {
      let count = 1;
      for (const { name, element } of arrays) {
        for (const item of (message[name] ?? []) as readonly Item[]) {
          count += element.count(item);
          if (count > PART_ELEMENTS) return count;
        }
      }
      return count;
    },
    *parts(part, message) {
      for (const { name, defaultValue, write, element } of entries) {
        const value = message[name] === undefined ? defaultValue : message[name];
        if (element === undefined || value === null) write(part.writer, value);
        else yield* arrayParts(part, value as readonly Item[], element, flexible);
      }
      if (flexible) writeTaggedFields(part.writer, message, tagged);
    },
  };
}

function* arrayParts(part: Part, items: readonly Item[], element: PartsWriter, flexible: boolean): Iterable<Frame> {
  if (flexible) part.writer.out.unsignedVarint(items.length + 1);
  else part.writer.out.int32(items.length);
  // Iterate over a copy, so that the written length stays correct if the array changes between two parts.
  for (const item of [...items]) {
    const count = element.count(item);
    if (count > PART_ELEMENTS) yield* element.parts(part, item);
    else element.write(part.writer, item);
    part.elements += count;
    if (part.elements < PART_ELEMENTS) continue;
    yield part.writer.finish();
    part.writer = new FrameWriter();
    part.elements = 0;
  }
}
