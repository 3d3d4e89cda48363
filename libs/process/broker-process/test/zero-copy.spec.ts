import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConnectionAdmission, DEFAULT_ADMISSION_LIMITS } from '@milena/connection-admission';
import { KafkaListener } from '@milena/kafka-listener';
import { DEFAULT_LOG_CONFIG, openLogDirectory, type LogDirectory, type PartitionLog } from '@milena/log-store';
import { offset, timestampMs, ZERO_OFFSET, type Result } from '@milena/model';
import { noMeter, noTracer, silentLogger, type PageCache } from '@milena/platform';
import { createNodePlatform, loadPageCache, nodeDisk } from '@milena/platform-node';
import { encodeBatch } from '@milena/record-batch';

const outputs = { logger: silentLogger, meter: noMeter };
const platform = createNodePlatform({ ...outputs, tracer: noTracer });
const BATCH = encodeBatch({
  baseOffset: ZERO_OFFSET,
  partitionLeaderEpoch: 0,
  records: [{ value: randomBytes(100_000) }],
  timestamp: timestampMs(1),
});
/** More than the buffers of two sockets hold. */
const BATCHES = 120;
const ALL = BATCHES * BATCH.length;

/** Returns the page cache, if this machine has one that works in the temporary directory. */
function usableCache(): PageCache | undefined {
  const cache = loadPageCache(silentLogger);
  const dir = mkdtempSync(join(tmpdir(), 'milena-zero-copy-'));
  const file = nodeDisk.open(join(dir, 'file'), { create: true });
  file.pwrite(BATCH, 0);
  const isUsable = cache?.has(file, 0, BATCH.length);
  file.close();
  rmSync(dir, { recursive: true });
  return isUsable === true ? cache : undefined;
}

function valueOf<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

const cache = usableCache() as PageCache;

(cache === undefined ? describe.skip : describe)('records that go to a socket by sendfile', () => {
  let path: string;
  let logs: LogDirectory;
  let log: PartitionLog;
  let listener: KafkaListener;
  let client: Socket;
  let segment: string;
  /** The segment from its second batch on, which is what the client fetches. */
  let stored: Buffer;
  let sent: { bytes: number; onShort: () => void; onAll: () => void };

  const countingCache = (): PageCache => ({
    pageBytes: cache.pageBytes,
    has: (...args) => cache.has(...args),
    peek: (...args) => cache.peek(...args),
    send(file, socket, position, length) {
      const count = cache.send(file, socket, position, length);
      sent.bytes += count;
      (count < length ? sent.onShort : sent.onAll)();
      return count;
    },
  });

  beforeEach(async () => {
    sent = { bytes: 0, onShort: () => undefined, onAll: () => undefined };
    path = mkdtempSync(join(tmpdir(), 'milena-zero-copy-'));
    const config = { ...DEFAULT_LOG_CONFIG, retentionMs: undefined };
    const options = { path, config, verify: undefined, writeBufferBytes: 128 * 1024, deleteDelayMs: 0 };
    logs = valueOf(await openLogDirectory({ ...platform, ...options, pageCache: countingCache() }));
    log = valueOf(logs.getOrCreate({ topic: 'orders', partition: 0 }, 'AAECAwQFBgcICQoLDA0ODw'));
    for (let index = 0; index <= BATCHES + 2; index += 1) {
      valueOf(log.appendAsLeader(Buffer.from(BATCH), 0));
      await logs.queue.drained();
    }
    segment = join(path, 'orders-0', '00000000000000000000.log');
    stored = readFileSync(segment).subarray(BATCH.length);
    const limits = DEFAULT_ADMISSION_LIMITS;
    listener = new KafkaListener({
      ...outputs,
      name: 'PLAINTEXT',
      host: '127.0.0.1',
      port: 0,
      handshake: undefined,
      admission: new ConnectionAdmission({ ...outputs, listener: 'PLAINTEXT', limits, ipThrottleMs: () => 0 }),
      async handle(frame) {
        const read = { from: offset(1), upTo: log.logEndOffset, maxBytes: frame.readInt32BE(0), minOneBatch: true };
        const fetched = log.fetch({ ...read, readNowMax: 0 });
        if (fetched.kind !== 'ready') throw new Error(`the fetch is ${fetched.kind}`);
        return [fetched.records];
      },
    });
    client = connect(await listener.start()).pause();
    client.on('error', () => undefined);
  });

  afterEach(async () => {
    client.destroy();
    await listener.stop(0);
    await logs.close();
    rmSync(path, { recursive: true });
  });

  /** Sends the only request of the client, which reads nothing, and waits for a call of sendfile with that outcome. */
  function fetch(maxBytes: number, until: 'onShort' | 'onAll'): Promise<void> {
    const request = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0]);
    request.writeInt32BE(maxBytes, 4);
    client.end(request);
    return new Promise((resolve) => (sent[until] = resolve));
  }

  /** Reads until the connection closes. */
  async function received() {
    const chunks: Buffer[] = [];
    const closed = new Promise((resolve) => client.once('close', resolve));
    client.on('data', (chunk: Buffer) => chunks.push(chunk)).resume();
    await closed;
    const frame = Buffer.concat(chunks);
    const records = frame.subarray(4);
    return {
      isComplete: records.length === frame.readInt32BE(0),
      isIntact: records.equals(stored.subarray(0, records.length)),
    };
  }

  it('reach a slow reader intact, and leave the access time alone, whose update waits for the journal', async () => {
    utimesSync(segment, 1, 2);
    await fetch(ALL, 'onShort');
    expect(await received()).toEqual({ isComplete: true, isIntact: true });
    expect(sent.bytes).toBeGreaterThan(0.8 * ALL);
    expect(statSync(segment).atimeMs).toBe(1000);
  });

  it('end with a socket that the client resets', async () => {
    await fetch(ALL, 'onShort');
    client.destroy();
    await once(client, 'close');
    await listener.stop(60_000);
    expect(sent.bytes).toBeLessThan(ALL);
  });

  it('close the connection if the rest is truncated, and what the socket has taken stays intact', async () => {
    await fetch(ALL, 'onShort');
    await truncate();
    expect(await received()).toEqual({ isComplete: false, isIntact: true });
  });

  it('stay intact if they are truncated after the socket has taken them all', async () => {
    await fetch(3 * BATCH.length, 'onAll');
    await truncate();
    expect(await received()).toEqual({ isComplete: true, isIntact: true });
  });

  it('close the connection if their segment is deleted, and what the socket has taken stays intact', async () => {
    await fetch(ALL, 'onShort');
    await logs.delete(log.topicPartition);
    await logs.queue.drained();
    expect(await received()).toEqual({ isComplete: false, isIntact: true });
  });

  async function truncate(): Promise<void> {
    await log.prepareTruncation(offset(2));
    log.truncateTo(offset(2));
    await logs.queue.drained();
    expect(statSync(segment).size).toBe(2 * BATCH.length);
    valueOf(log.appendAsLeader(Buffer.from(BATCH), 1));
    await logs.queue.drained();
  }
});
