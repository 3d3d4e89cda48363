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

const number = (size: number, write: string, read: string) => ({
  write(value) {
    const bytes = Buffer.allocUnsafe(size);
    bytes[write](value);
    return bytes;
  },
  read: (input: Input) => input.take(size)[read](),
});

export const int = number(4, 'writeInt32BE', 'readInt32BE');
const bigInt = number(8, 'writeBigInt64BE', 'readBigInt64BE');
export const long = { write: (value) => bigInt.write(BigInt(value)), read: bigInt.read };
export const flag = number(1, 'writeUInt8', 'readUInt8');

/** A length-prefixed byte array; null has the length -1. */
export const bytes = {
  write: (value) =>
    value === null ? int.write(-1) : Buffer.concat([int.write(Buffer.byteLength(value)), Buffer.from(value)]),
  read(input) {
    const length = int.read(input);
    return length < 0 ? null : input.take(length);
  },
};

export const text = { write: bytes.write, read: (input) => bytes.read(input)?.toString() ?? null };

export const list = (each) => ({
  write: (items) =>
    items === null ? int.write(-1) : Buffer.concat([int.write(items.length), ...items.map(each.write)]),
  read(input) {
    const length = int.read(input);
    return length < 0 ? null : Array.from({ length }, () => each.read(input));
  },
});

/** A record of named fields in order. Writing a value with an unknown field throws. */
export const record = (fields) => ({
  write(value) {
    const unknown = Object.keys(value).filter((name) => !(name in fields));
    if (unknown.length > 0) throw new Error(`no such field: ${unknown}`);
    return Buffer.concat(Object.entries(fields).map(([name, type]) => type.write(value[name])));
  },
  read: (input: Input) => Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, type.read(input)])),
});
