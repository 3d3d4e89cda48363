// `node tools/conformance/harness/differential/kafka-protocol/compare.mjs KAFKA MILENA [AREA...]`: runs the comparison of case
// `differential/kafka-protocol` against two running brokers, given as HOST:PORT. Useful when adding requests.
import { unmet } from '../../prerequisites.mjs';
import { compareRunning } from '../comparison.mjs';
import { comparison } from './comparison.mjs';

const missing = await unmet(['rawClient']);
if (missing !== undefined) throw new Error(missing);
await compareRunning(comparison, process.argv.slice(2));
