declare module 'snappyjs' {
  const snappy: Readonly<Record<'compress' | 'uncompress', (bytes: Buffer) => Buffer>>;
  export = snappy;
}
