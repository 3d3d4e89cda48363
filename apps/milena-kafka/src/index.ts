export type { Fault, Faults, RequestFault, RequestScope, Scope } from './api/faults';
export type {
  Group,
  GroupCondition,
  GroupMember,
  Kafka,
  KafkaClock,
  Message,
  MessagesOptions,
  PartitionOffsets,
} from './api/kafka';
export type { Config, Content, Duration, KafkaOptions, NewMessage, TopicOptions, Topics } from './api/options';
export { shareServer, startKafka } from './start-kafka';
export { useKafka, type Hooks } from './use-kafka';
