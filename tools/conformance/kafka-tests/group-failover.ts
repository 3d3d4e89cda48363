import type { Note } from '../harness/case-context.ts';
import { runSuite } from '../harness/kafka-tests/run-suite.ts';

export const title = "Kafka's own tests of loading groups from a compacted log pass, except for the listed failures";
export const needs = ['kafkaTests'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const covers = ['tools/conformance/harness/kafka-tests/'];

export const run = (note: Note) => runSuite('group-failover', note);
