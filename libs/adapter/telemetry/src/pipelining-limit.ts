import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** A socket with the HTTP parser that Node attaches to it. This is undocumented API, as of Node 24. */
interface Parsed extends Socket {
  readonly parser?: { onIncoming: (request: IncomingMessage, keepsAlive: boolean) => number | undefined } | null;
}

/**
 * The `onIncoming` result that aborts parsing like a malformed request: Node responds 400 and closes the connection.
 */
const ABORT_PARSING = -1;

/**
 * Limits the number of pending requests per HTTP connection. A flood of pipelined requests is cheap to send and
 * expensive to receive: Node parses all requests of one read before it sends the first response, and creates an Error
 * with a stack trace for each when the client disconnects. `maxRequestsPerSocket` does not help, because it responds to
 * the requests that it rejects. Only the parser can skip the rest of a read, so this uses its private API. If a Node
 * version lacks that API, there is no limit.
 */
export function limitPipelining(server: Server, pendingMax: number): void {
  const pending = new WeakMap<Socket, number>();
  const count = (socket: Socket, difference: number): void => {
    pending.set(socket, (pending.get(socket) ?? 0) + difference);
  };
  server.on('connection', (socket: Parsed) => {
    const { parser } = socket;
    const onIncoming = parser?.onIncoming;
    if (!parser || onIncoming === undefined) return;
    parser.onIncoming = (request, keepsAlive) =>
      (pending.get(socket) ?? 0) < pendingMax ? onIncoming(request, keepsAlive) : ABORT_PARSING;
  });
  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    count(socket, 1);
    response.once('close', () => count(socket, -1));
  });
}
