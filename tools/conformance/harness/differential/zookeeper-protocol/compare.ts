// `node tools/conformance/harness/differential/zookeeper-protocol/compare.ts ZOOKEEPER MILENA [AREA...]`: runs the comparison of case
// `differential/zookeeper-protocol` against two running servers, given as HOST:PORT. Useful when adding requests.
import { compareRunning } from '../comparison.ts';
import { comparison } from './comparison.ts';

await compareRunning(comparison, process.argv.slice(2));
