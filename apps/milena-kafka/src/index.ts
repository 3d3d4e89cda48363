import { raiseTestTimeout } from './handle/raise-test-timeout';

export type { Chaos, ChaosReport, Fault, Faults, RequestFault, RequestScope, Scope } from './api/faults';
export type {
  DecodedMessage,
  DecodedMessagesOptions,
  Group,
  GroupCondition,
  GroupMember,
  Kafka,
  KafkaClock,
  KafkajsConfig,
  KafkaWithSchemaRegistry,
  Message,
  MessagesOptions,
  PartitionOffsets,
} from './api/kafka';
export type {
  AclOperation,
  AclOptions,
  ChaosOptions,
  Config,
  Content,
  Duration,
  KafkaOptions,
  MessageInput,
  NewMessage,
  NewSchema,
  SchemaRegistryOptions,
  TlsOptions,
  TopicOptions,
  Topics,
  WithSchemaRegistry,
} from './api/options';
export type { ApiName, ErrorName } from './api/protocol-names';
export { shareServer, startKafka } from './start-kafka';
export { useKafka, type Hooks } from './use-kafka';

// A test that calls `startKafka` is already running, and its timeout can no longer change.
raiseTestTimeout();
