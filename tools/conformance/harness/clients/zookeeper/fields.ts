// ZooKeeper's wire format (jute): each type of field can write a value and read it back.

/** Bytes that are read from the front. */
export class Input {
  #bytes;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  take(size: number) {
    if (size > this.#bytes.length) throw new Error(`${size} bytes expected, ${this.#bytes.length} are there`);
    const taken = this.#bytes.subarray(0, size);
    this.#bytes = this.#bytes.subarray(size);
    return taken;
  }

  get rest() {
    return this.#bytes;
  }
}

/** A type of field. `Written` is wider than `Value` where a caller may pass a more convenient form. */
export interface Field<Value, Written = unknown> {
  write(value: Written): Buffer;
  read(input: Input): Value;
}

/** The fields of a record whose values are `Shape`. */
export type Fields<Shape> = { [Name in keyof Shape]: Field<Shape[Name]> };

const number = <Value>(
  size: number,
  write: (to: Buffer, value: Value) => number,
  read: (from: Buffer) => Value,
): Field<Value, Value> => ({
  write(value) {
    const bytes = Buffer.allocUnsafe(size);
    write(bytes, value);
    return bytes;
  },
  read: (input) => read(input.take(size)),
});

export const int = number<number>(
  4,
  (to, value) => to.writeInt32BE(value),
  (from) => from.readInt32BE(),
);
const bigInt = number<bigint>(
  8,
  (to, value) => to.writeBigInt64BE(value),
  (from) => from.readBigInt64BE(),
);
export const long: Field<bigint, bigint | number> = {
  write: (value) => bigInt.write(BigInt(value)),
  read: bigInt.read,
};
export const flag = number<number>(
  1,
  (to, value) => to.writeUInt8(value),
  (from) => from.readUInt8(),
);

/** A length-prefixed byte array; null has the length -1. */
export const bytes: Field<Buffer | null, Buffer | string | null> = {
  write: (value) =>
    value === null ? int.write(-1) : Buffer.concat([int.write(Buffer.byteLength(value)), Buffer.from(value)]),
  read(input) {
    const length = int.read(input);
    return length < 0 ? null : input.take(length);
  },
};

export const text: Field<string | null, string | null> = {
  write: bytes.write,
  read: (input) => bytes.read(input)?.toString() ?? null,
};

export const list = <Item>(each: Field<Item>): Field<Item[] | null, readonly unknown[] | null> => ({
  write: (items) =>
    items === null ? int.write(-1) : Buffer.concat([int.write(items.length), ...items.map(each.write)]),
  read(input) {
    const length = int.read(input);
    return length < 0 ? null : Array.from({ length }, () => each.read(input));
  },
});

/** A record of named fields in order. Writing a value with an unknown field throws. */
export const record = <Shape>(fields: Fields<Shape>): Field<Shape, Readonly<Record<string, unknown>>> => ({
  write(value) {
    const unknown = Object.keys(value).filter((name) => !(name in fields));
    if (unknown.length > 0) throw new Error(`no such field: ${unknown}`);
    return Buffer.concat(Object.entries<Field<unknown>>(fields).map(([name, type]) => type.write(value[name])));
  },
  // The type of `Object.fromEntries` cannot express that each name retains the type of its field.
  read: (input) =>
    Object.fromEntries(Object.entries<Field<unknown>>(fields).map(([name, type]) => [name, type.read(input)])) as Shape,
});
