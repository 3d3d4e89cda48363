// `node tools/conformance/harness/same-output/compare.mjs KAFKA MILENA [AREA...]`: the comparison of case `differential/kafka-cli-tools` against two brokers that are
// already running, given as HOST:PORT; for whoever writes questions.
import { unmet } from '../prerequisites.mjs';
import { compareRunning } from '../side-by-side/comparison.mjs';
import { comparison } from './comparison.mjs';

const missing = await unmet(['kafkaTools']);
if (missing !== undefined) throw new Error(missing);
await compareRunning(comparison, process.argv.slice(2));
