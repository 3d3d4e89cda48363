import type { Note } from '../harness/case-context.ts';
import { runSuite } from '../harness/kafka-tests/run-suite.ts';

export const title = "Kafka's own tests of streams groups pass, except for the listed failures";
export const needs = ['kafkaTests'];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['tools/conformance/harness/kafka-tests/'];

export const run = (note: Note) => runSuite('streams-group-requests', note);
