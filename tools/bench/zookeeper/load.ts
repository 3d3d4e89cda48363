// Measures maximum throughput with clients that always have requests in flight.
import { writeRequest } from '../../conformance/harness/clients/zookeeper/operations.ts';
import { ZookeeperSession } from '../../conformance/harness/clients/zookeeper/session.ts';
import { expect } from '../../conformance/harness/process.ts';

const sessionsEach = 4;
const inFlight = 16;
const data = Buffer.alloc(256, 'x');
const errorAt = 12;

const pathOf = (server: number, each: number) => `/load-${server}-${each}`;
/** A znode that exists once a workload has started. */
export const firstPath = pathOf(0, 0);

const readError = (packet: Buffer) => ({ error: packet.readInt32BE(errorAt) });

export class Load {
  #clients: { session: ZookeeperSession; path: string }[] = [];

  /** Connects to every server and makes a znode for each session. */
  static async start(addresses: readonly string[]) {
    const load = new Load();
    for (const [server, address] of addresses.entries())
      for (let each = 0; each < sessionsEach; each += 1) {
        const session = new ZookeeperSession(address);
        await session.begin();
        const path = pathOf(server, each);
        const { error } = await session.request('create', { path, data });
        expect(error === 0, `${address} responded to a create with ${error}`);
        load.#clients.push({ session, path });
      }
    return load;
  }

  /** Measures responses per second for `setData` or `getData` of 256 bytes. */
  async perSecond(operation: 'setData' | 'getData', seconds: number) {
    const started = performance.now();
    const until = started + 1_000 * seconds;
    const counts = this.#clients.flatMap(({ session, path }) => {
      const body = operation === 'setData' ? { path, data } : { path };
      const request = writeRequest(operation, body, 1);
      return Array.from({ length: inFlight }, () => sendUntil(until, session, request));
    });
    const completed = (await Promise.all(counts)).reduce((sum, each) => sum + each, 0);
    return (1_000 * completed) / (performance.now() - started);
  }

  stop() {
    for (const { session } of this.#clients) session.drop();
  }
}

async function sendUntil(end: number, session: ZookeeperSession, request: Buffer) {
  let completed = 0;
  while (performance.now() < end) {
    const { error } = await session.exchange(request, readError);
    expect(error === 0, `a request failed with ${error ?? 'the end of its connection'}`);
    completed += 1;
  }
  return completed;
}
