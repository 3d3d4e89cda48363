/** The part of the global that this file uses. TypeScript declares it only for browsers. */
declare const WebAssembly: {
  Memory: new (pages: { initial: number; maximum: number }) => { buffer: ArrayBuffer };
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: Pick<DecoderInstance, 'decompress'> };
};

const PAGE_BYTES = 64 * 1024;

/** An instance of one of the `.wat` files in this directory. */
export interface DecoderInstance {
  /** The instance's whole memory, which never grows. */
  readonly bytes: Buffer;
  /** The module's function, which takes addresses in `bytes`. */
  readonly decompress: (...addresses: number[]) => number;
}

/** Instantiates a compiled module with at least `memoryBytes` of memory. Only the pages that it touches become resident. */
export function instantiateDecoder(moduleBase64: string, memoryBytes: number): DecoderInstance {
  const pages = Math.ceil(memoryBytes / PAGE_BYTES);
  const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
  const compiled = new WebAssembly.Module(Buffer.from(moduleBase64, 'base64'));
  const { decompress } = new WebAssembly.Instance(compiled, { host: { memory } }).exports;
  return { bytes: Buffer.from(memory.buffer), decompress };
}
