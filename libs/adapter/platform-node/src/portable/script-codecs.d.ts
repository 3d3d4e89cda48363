declare module 'snappyjs' {
  const snappy: Readonly<Record<'compress' | 'uncompress', (bytes: Buffer) => Buffer>>;
  export = snappy;
}

declare module 'lz4js' {
  const lz4: Readonly<Record<'compress' | 'decompress', (bytes: Uint8Array, capacityBytes?: number) => Uint8Array>>;
  export = lz4;
}
