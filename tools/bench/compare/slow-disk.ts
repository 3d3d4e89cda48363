// Produce latency while a consumer reads old records from a slow disk.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect } from '../../conformance/harness/process.ts';
import {
  bytesReadFromDisk,
  dropFromPageCache,
  limitReads,
  threadsOf,
  slowDiskUnsupported,
} from '../../conformance/harness/slow-disk.ts';
import { consume, produceLoad } from './loads.ts';
import { settings, withPeers, type Peer } from './peers.ts';
import { runRounds } from './rounds.ts';
import { kafka, milena } from './tables.ts';
import type { Context } from './workloads.ts';

const diskBytesPerSecond = 60e6;
/** The consumer needs more than five seconds for these records, and so outlasts the producer. */
const old = { size: 1024, count: 320_000 };
const measured = { rate: 500, seconds: 4 };
const consumerLeadMs = 300;
const warmUpSeconds: Record<string, number> = { [kafka]: 30, [milena]: 10 };

export const title = 'A consumer reads from a slow disk';

export const description = `One node. A producer sends ${measured.rate} records of 100 bytes a second for ${measured.seconds} seconds, with \`acks=1\`, \`linger.ms=0\` and Nagle's algorithm off: first alone, then while one consumer reads ${Math.round((old.size * old.count) / 1e6)} MB from the six partitions of another topic. That topic is dropped from the page cache before each round, and a blkio cgroup limits the broker's reads to ${diskBytesPerSecond / 1e6} MB/s. Writes are not limited. A latency runs from the time at which a record was due.

Kafka warms up for ${warmUpSeconds[kafka]} seconds and Milena for ${warmUpSeconds[milena]}, and the first round is discarded. Milena verifies the CRC of every batch that it reads from disk; Kafka does not. In Kafka the result depends on whether the two connections share one of the three network threads, which can differ from round to round.`;

const besideConsumer = 'produce beside the consumer';
export const unsupported = slowDiskUnsupported;

const producePaced = (peer: Peer, { rate, seconds }: typeof measured) =>
  produceLoad(peer, 'small', {
    size: 100,
    count: rate * seconds,
    set: ['linger.ms=0', 'socket.nagle.disable=true', `rate=${rate}`],
  });

async function round(peer: Peer) {
  const pid = peer.pids[0]!;
  const logDir = peer.logDirs[0]!;
  const files = readdirSync(logDir, { recursive: true, encoding: 'utf8' }).filter((name) => /^old-\d+\//.test(name));
  await dropFromPageCache(files.map((name) => join(logDir, name)));
  const disk = limitReads(threadsOf(pid), diskBytesPerSecond);
  try {
    const alone = await producePaced(peer, measured);
    const before = bytesReadFromDisk(pid);
    const [read, beside] = await Promise.all([
      consume(peer, 'old', old.count),
      delay(consumerLeadMs).then(() => producePaced(peer, measured)),
    ]);
    const fromDisk = bytesReadFromDisk(pid) - before;
    expect(fromDisk > 0.9 * read.bytes, `${peer.name} read only ${fromDisk} of ${read.bytes} bytes from disk`);
    return {
      'produce alone, p99 ms': alone.p99 / 1e3,
      [`${besideConsumer}, p50 ms`]: beside.p50 / 1e3,
      [`${besideConsumer}, p99 ms`]: beside.p99 / 1e3,
      'consume from disk, MB/s': read.bytes / 1e6 / read.seconds,
    };
  } finally {
    disk.remove();
  }
}

export const measure = ({ starts, rounds, figures }: Context) =>
  withPeers(starts, 1, settings(1), async (peers) => {
    for (const peer of peers) {
      await produceLoad(peer, 'old', { ...old, set: ['linger.ms=5'] });
      await producePaced(peer, { rate: 2_000, seconds: warmUpSeconds[peer.name]! });
    }
    await runRounds(peers, round, 1, {});
    await runRounds(peers, round, rounds, figures);
  });
