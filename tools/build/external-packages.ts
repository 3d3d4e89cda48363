/**
 * Packages that stay outside of every bundle: they bring native code, load files at run time or must exist once per
 * process. A package that is loaded with `createRequire` must be listed too, or the release archives lack it.
 */
export const externalPackages = [
  '@aws-sdk/client-s3',
  '@grpc/grpc-js',
  'pino',
  '@node-rs/crc32',
  '@opentelemetry/api',
  '@opentelemetry/exporter-trace-otlp-grpc',
  '@opentelemetry/exporter-trace-otlp-http',
  '@opentelemetry/exporter-trace-otlp-proto',
  '@opentelemetry/resources',
  '@opentelemetry/sdk-trace',
  'rocksdb-native',
  'snappy',
  'lz4-napi',
  'koffi',
  'node-forge',
  'jks-js',
];
