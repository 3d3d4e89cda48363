// `node tools/conformance/harness/differential/kafka-cli-tools/compare.mjs KAFKA MILENA [AREA...]`: runs the comparison of case
// `differential/kafka-cli-tools` against two running brokers, given as HOST:PORT. Useful when adding commands.
import { unmet } from '../../prerequisites.mjs';
import { compareRunning } from '../comparison.mjs';
import { comparison } from './comparison.mjs';

const missing = await unmet(['kafkaTools']);
if (missing !== undefined) throw new Error(missing);
await compareRunning(comparison, process.argv.slice(2));
