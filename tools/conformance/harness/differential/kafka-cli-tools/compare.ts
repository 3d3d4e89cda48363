// `node tools/conformance/harness/differential/kafka-cli-tools/compare.ts KAFKA MILENA [AREA...]`: runs the comparison of case
// `differential/kafka-cli-tools` against two running brokers, given as HOST:PORT. Useful when adding commands.
import { unmet } from '../../prerequisites.ts';
import { compareRunning } from '../comparison.ts';
import { comparison } from './comparison.ts';

const missing = await unmet(['kafkaTools']);
if (missing !== undefined) throw new Error(missing);
await compareRunning(comparison, process.argv.slice(2));
