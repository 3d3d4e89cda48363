export { checkIntegerInRange, checkPropertyNames } from './checks';
export { parseSeed, readSeedFile, type Seed } from './seed';
export { parseMessage, partitionOfMessage, type SeedMessage } from './seed-message';
export { parseSchemas, type SeedSchema } from './seed-schemas';
export { parseTopicList, parseTopics, type SeedTopic } from './seed-topics';
