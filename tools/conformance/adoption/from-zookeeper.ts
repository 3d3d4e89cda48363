import { adoptAndUndo } from '../harness/adoption/round-trip.ts';
import type { Note } from '../harness/case-context.ts';

export const title =
  'Milena adopts three brokers of Apache Kafka 3.9 with ZooKeeper, and Kafka serves every record after an undo';
export const needs = ['kcat', 'python', 'kafkaTools', 'kafka3'];
export const tier = 'full';
export const timeoutMs = 600_000;
export const covers = ['docs/migrate/from-apache-kafka.md'];

export const run = (note: Note) => adoptAndUndo('zookeeper', note);
