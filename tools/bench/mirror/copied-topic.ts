// A topic at the source, with a producer, and its copy at the target.
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '../../conformance/harness/process.ts';
import { encodeBatches } from '../cpu/batches.ts';
import type { Client } from '../cpu/clusters.ts';
import { createProducer, initProducer } from '../cpu/producer.ts';
import { protocol } from '../cpu/product-code.ts';
import { createAssignedTopic } from '../cpu/topic.ts';
import type { BatchShape } from '../cpu/workloads.ts';

const POLL_MS = 20;
const COPIED_WITHIN_MS = 120_000;
const LATEST = -1;

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

/**
 * Creates the topic at the source. Both clusters have one broker.
 * @param workload The batches and partitions, as in `cpu/workloads.ts`.
 */
export async function createCopiedTopic(
  { source, target }: { source: Client; target: Client },
  name: string,
  workload: BatchShape & { partitions: number },
) {
  const { topicId, leaders } = await createAssignedTopic(source, { name, ...workload, brokers: 1, configs: {} });
  const { partitions } = leaders[0]!;
  const { batches } = await encodeBatches(workload);
  const passBytes = (partitions.length * sum(batches.map(({ length }) => length))) / batches.length;
  const endOffsets = partitions.map(() => 0);
  const writer = { connection: await source.connect(), identity: await initProducer(source) };
  const produce = createProducer({ ...writer, topicId, partitions, batches, workload, endOffsets });
  const reader = await target.connect();
  const topics = [{ name, partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp: LATEST })) }];

  /** The high watermarks of the copy; -1 for a partition that does not exist yet. */
  async function copiedEnds() {
    await delay(POLL_MS);
    const response = await reader.call(protocol.listOffsets, { replicaId: -1, topics });
    const ends = partitions.map(() => -1);
    for (const { partitionIndex, offset } of response.topics[0]!.partitions) ends[partitionIndex] = offset;
    return ends;
  }
  const covers = (ends: number[], wanted: number[]) => ends.every((end, index) => end >= wanted[index]!);

  return {
    /** Writes about this many compressed bytes, at most at this rate, and returns how many it wrote. */
    async write(bytes: number, bytesPerSecond = Infinity) {
      const passes = Math.ceil(bytes / passBytes);
      const requestBytes = (passBytes * workload.batchesPerRequest) / partitions.length;
      await produce({ passes, intervalMs: (1000 * requestBytes) / bytesPerSecond });
      return passes * passBytes;
    },

    /** Waits until the copy is complete. Returns its bytes per second, from its first progress on. */
    async untilCopied() {
      const startMs = performance.now();
      let ends = await copiedEnds();
      const before = sum(ends);
      let first;
      while (!covers(ends, endOffsets)) {
        expect(performance.now() - startMs < COPIED_WITHIN_MS, `the copy of ${name} is incomplete: ${ends}`);
        if (sum(ends) > before) first ??= { records: sum(ends), atMs: performance.now() };
        ends = await copiedEnds();
      }
      if (first === undefined) return Number.NaN;
      const passes = (sum(ends) - first.records) / workload.recordsPerBatch / partitions.length;
      return (1000 * passes * passBytes) / (performance.now() - first.atMs);
    },

    /** Samples the time from the source's acknowledgement until the copy has the records, as long as `writing` runs. */
    async lagsMsDuring(writing: Promise<unknown>) {
      let isWriting = true;
      const written = writing.finally(() => (isWriting = false));
      const pending = [];
      const lagsMs = [];
      while (isWriting || pending.length > 0) {
        if (isWriting) pending.push({ wanted: [...endOffsets], atMs: performance.now() });
        const ends = await copiedEnds();
        while (pending.length > 0 && covers(ends, pending[0]!.wanted))
          lagsMs.push(performance.now() - pending.splice(0, 1)[0]!.atMs);
        expect(!(performance.now() - (pending[0]?.atMs ?? NaN) > COPIED_WITHIN_MS), `the copy of ${name} has stopped`);
      }
      await written;
      return lagsMs;
    },
  };
}
