import { failure, success, type ResolvedSchema, type Result } from '@milena/model';
import type { PayloadOptions } from '@milena/platform';
import { sizeOf, type Converted, type Item, type WorkerRequest } from '../worker/worker-protocol';
import type { SchemaLimits } from './schema-limits';
import type { Outcome } from './schema-thread';

/** The items that a slice did not reach are sent again, so a request is much smaller than a large call. */
const REQUEST_ITEMS_MAX = 1_000;
const REQUEST_BYTES_MAX = 1024 * 1024;
/** A call may take this many times the CPU time of one item, and so stop this many threads. */
const CALL_BUDGET = 3;

/** The next items that have no result yet, with their indexes. */
function nextItems(items: readonly Item[], results: readonly (Converted | undefined)[]): [number, Item][] {
  const next: [number, Item][] = [];
  let bytes = 0;
  for (let index = results.indexOf(undefined); index >= 0; index = results.indexOf(undefined, index + 1)) {
    const item = items[index];
    if (item === undefined || next.length === REQUEST_ITEMS_MAX || bytes > REQUEST_BYTES_MAX) break;
    // Posting a view would copy its entire underlying buffer.
    next.push([index, typeof item === 'string' ? item : new Uint8Array(item)]);
    bytes += item.length;
  }
  return next;
}

/**
 * Decodes or encodes the items of one call, in several requests between which other calls run. An item that stops the
 * thread fails alone. When the call has used up its CPU time or its output size, the remaining items fail.
 */
export async function convertItems(
  send: (request: WorkerRequest) => Promise<Outcome>,
  { cpuMsMax, payloadBytesMax, outputBytesMax, decodeTurnCpuMs }: SchemaLimits,
  { schema, items, options }: { schema: ResolvedSchema; items: readonly Item[]; options: PayloadOptions },
): Promise<Result<readonly Converted[]>> {
  const tooLarge = failure('POLICY_VIOLATION', `The payload exceeds the size limit of ${payloadBytesMax} bytes.`);
  const results = items.map((item): Converted | undefined => (item.length > payloadBytesMax ? tooLarge : undefined));
  let cpuMs = 0;
  let outputBytes = 0;
  const isDecoding = typeof items[0] !== 'string';
  const turnCpuMs = isDecoding ? decodeTurnCpuMs : Infinity;
  const isTurnOver = (): boolean => outputBytes >= outputBytesMax || cpuMs >= turnCpuMs;
  do {
    const next = nextItems(items, results);
    const bytesMax = Math.min(payloadBytesMax, outputBytesMax - outputBytes);
    const outcome = await send({ method: 'convert', schema, items: next.map(([, item]) => item), options, bytesMax });
    if (outcome.kind === 'stopped') {
      const culprit = next[outcome.step];
      const { code, message } = outcome.error;
      const stopped = failure(isDecoding && code === 'POLICY_VIOLATION' ? 'REQUEST_TIMED_OUT' : code, message);
      if (culprit === undefined) return stopped;
      results[culprit[0]] = stopped;
      cpuMs += cpuMsMax;
      continue;
    }
    if (!outcome.response.ok) return outcome.response;
    const converted = outcome.response.value as readonly Converted[];
    next.forEach(([index], position) => (results[index] = converted[position]));
    cpuMs += outcome.cpuMs;
    outputBytes += sizeOf(converted);
  } while (results.includes(undefined) && cpuMs < CALL_BUDGET * cpuMsMax && !isTurnOver());
  const limit = outputBytes < outputBytesMax ? 'CPU time or memory' : `${outputBytesMax} bytes of output`;
  const code = isTurnOver() ? 'THROTTLING_QUOTA_EXCEEDED' : 'POLICY_VIOLATION';
  const skipped = failure(code, `Other payloads of the same call used up its limit of ${limit}.`);
  return success(results.map((result) => result ?? skipped));
}
