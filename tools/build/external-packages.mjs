/** Packages that stay outside of every bundle: they bring native code, load files at run time or must exist once per process. */
export const externalPackages = [
  '@grpc/grpc-js',
  'pino',
  '@node-rs/crc32',
  '@opentelemetry/api',
  'rocksdb-native',
  'snappy',
  'lz4-napi',
  'node-forge',
  'jks-js',
];
