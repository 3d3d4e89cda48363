import type { Note } from '../harness/case-context.ts';
import { runSuite } from '../harness/kafka-tests/run-suite.ts';

export const title =
  "Kafka's own tests of classic and consumer groups and their offsets pass, except for the listed failures";
export const needs = ['kafkaTests'];
export const tier = 'full';
export const timeoutMs = 1_400_000;
export const covers = ['tools/conformance/harness/kafka-tests/'];

export const run = (note: Note) => runSuite('group-requests', note);
