// `node tools/conformance/harness/same-znodes/compare.mjs ZOOKEEPER MILENA [AREA...]`: the comparison of case `differential/zookeeper-protocol` against two servers that
// are already running, given as HOST:PORT; for whoever writes questions.
import { compareRunning } from '../side-by-side/comparison.mjs';
import { comparison } from './comparison.mjs';

await compareRunning(comparison, process.argv.slice(2));
