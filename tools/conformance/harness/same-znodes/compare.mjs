// `node tools/conformance/harness/same-znodes/compare.mjs ZOOKEEPER MILENA [AREA...]`: runs the comparison of case
// `differential/zookeeper-protocol` against two running servers, given as HOST:PORT. Useful when adding requests.
import { compareRunning } from '../side-by-side/comparison.mjs';
import { comparison } from './comparison.mjs';

await compareRunning(comparison, process.argv.slice(2));
