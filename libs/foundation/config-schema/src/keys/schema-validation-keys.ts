import type { KeyTable } from '../key-definition';

const SWITCH = {
  type: 'boolean',
  default: 'false',
  scope: 'topic',
  update: 'cluster-wide',
  differs: 'A config of Confluent Server, not of Kafka. It is described only for a topic that sets it.',
} as const;

const STRATEGIES = [
  'io.confluent.kafka.serializers.subject.TopicNameStrategy',
  'io.confluent.kafka.serializers.subject.RecordNameStrategy',
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy',
] as const;
const STRATEGY = { ...SWITCH, type: 'enum', default: STRATEGIES[0], values: STRATEGIES } as const;

/** Topic configs with which the leader validates the schema ids of produced records. */
export const TOPIC_SCHEMA_VALIDATION_KEYS = {
  'confluent.key.schema.validation': {
    ...SWITCH,
    doc: 'Whether the leader rejects a record whose key is not null and has no schema id or GUID that is registered under its subject, by default `<topic>-key`.',
  },
  'confluent.value.schema.validation': {
    ...SWITCH,
    doc: 'Whether the leader rejects a record whose value is not null and has no schema id or GUID that is registered under its subject, by default `<topic>-value`.',
  },
  'confluent.key.subject.name.strategy': {
    ...STRATEGY,
    doc: 'The subject under which `confluent.key.schema.validation` requires a schema: `<topic>-key`, the record name of the schema, or `<topic>-<record name>`.',
  },
  'confluent.value.subject.name.strategy': {
    ...STRATEGY,
    doc: 'The subject under which `confluent.value.schema.validation` requires a schema: `<topic>-value`, the record name of the schema, or `<topic>-<record name>`.',
  },
} as const satisfies KeyTable;

const DURATION = {
  type: 'int',
  min: 1,
  unit: 'milliseconds',
  scope: 'broker',
  update: 'read-only',
  differs: 'Not a Kafka config. Kafka does not validate schema ids.',
} as const;

/** Broker configs for the lookup of schema ids in the schema registry. */
export const SCHEMA_VALIDATION_KEYS = {
  'schema.validation.lookup.backoff.ms': {
    ...DURATION,
    default: '100',
    doc: 'Time in milliseconds from the end of one lookup of schema ids in the schema registry to the start of the next. It limits the load that producers with unknown schema ids cause.',
  },
  'schema.validation.lookup.timeout.ms': {
    ...DURATION,
    default: '5000',
    doc: 'Time in milliseconds for which a batch with an unknown schema id waits for the schema registry, before it fails with a retriable error.',
  },
  'schema.validation.refresh.ms': {
    ...DURATION,
    default: '60000',
    doc: 'Age in milliseconds at which the cached schema ids of a subject are looked up again in the background, so that the broker learns of deleted schemas. The cached ids stay valid until a lookup succeeds.',
  },
} as const satisfies KeyTable;
