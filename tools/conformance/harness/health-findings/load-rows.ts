// The finding about a broker that has more work than its event loop can do.
import { connect, type Socket } from 'node:net';
import { clusterOf } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const CLIENT_ID = 'flood';

/** Sends Metadata requests for all topics as fast as the broker reads them. Returns the socket. */
function floodWithRequests(address: string) {
  // Size, API key 3, version 1, correlation id, client id, and -1 for all topics.
  const request = Buffer.from(
    `00000013 0003 0001 00000000 0005 ${Buffer.from(CLIENT_ID).toString('hex')} ffffffff`.replaceAll(' ', ''),
    'hex',
  );
  const requests = Buffer.concat(Array<Buffer>(1_000).fill(request));
  const { hostname, port } = new URL(`tcp://${address}`);
  const socket = connect(Number(port), hostname);
  const send = (): boolean => socket.write(requests, (error) => error || setImmediate(send));
  // An error ends the load, and the row then fails for lack of its finding.
  return socket
    .once('connect', send)
    .on('error', () => {})
    .resume();
}

let flood: Socket;

export const loadRows: RowGroup = {
  // With one node of each kind, `milena dev` would run them all on one event loop.
  start: clusterOf({ controllers: 3 }),
  rows: [
    {
      code: 'EVENT_LOOP_SATURATED',
      async produce(operated) {
        await operated.createTopic('listed', Array<number[]>(50).fill([1]));
        flood = floodWithRequests(operated.cluster.bootstrap);
      },
      remedy: (operated) => operated.milena(['quota', 'set', '--client-id', CLIENT_ID, 'request_percentage=10']),
      restore: async () => flood.destroy(),
    },
  ],
};
