// The entry point of the worker thread. tools/build/workers.ts bundles it into schema-worker.js.
import { serveFormats } from './serve-formats';

serveFormats({
  AVRO: async () => (await import('../avro/avro-format.js')).avroFormat,
  PROTOBUF: async () => (await import('../protobuf/protobuf-format.js')).protobufFormat,
  JSON: async () => (await import('../json/json-schema-format.js')).jsonSchemaFormat,
});
