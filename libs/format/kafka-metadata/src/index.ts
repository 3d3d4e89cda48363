export { decodeKafkaRecord, encodeKafkaRecord, type KafkaRecord, type KafkaRecordOf } from './kafka-record';
