export { createSchemaEngine, createSharedSchemaEngine, type SchemaEngineOptions } from './engine/schema-engine';
export { SHARED_ENGINE_LIMITS } from './engine/schema-limits';
