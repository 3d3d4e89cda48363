export { checkIntegerInRange, checkPropertyNames } from './checks';
export { parseSeed, type Seed } from './seed';
export { readSeedFile } from './seed-file';
export { parseMessage, partitionOfMessage, type SeedMessage } from './seed-message';
export { parseSchemas, type SeedSchema } from './seed-schemas';
export { parseTopicList, parseTopics, type SeedTopic } from './seed-topics';
