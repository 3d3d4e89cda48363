// `node tools/conformance/harness/differential/zookeeper-protocol/compare.mjs ZOOKEEPER MILENA [AREA...]`: runs the comparison of case
// `differential/zookeeper-protocol` against two running servers, given as HOST:PORT. Useful when adding requests.
import { compareRunning } from '../comparison.mjs';
import { comparison } from './comparison.mjs';

await compareRunning(comparison, process.argv.slice(2));
