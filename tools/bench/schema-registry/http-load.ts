// A closed-loop HTTP/1.1 client on plain sockets. `fetch` would use more CPU than the server that it measures.
import { connect } from 'node:net';
import { performance } from 'node:perf_hooks';

/**
 * Keeps one request in flight on each connection for `seconds`, and resolves to the number of responses. Rejects at a
 * status other than 200.
 */
export async function sendRequests({
  url,
  connections,
  seconds,
  next,
}: {
  url: string;
  connections: number;
  seconds: number;
  next: () => { line: string; body?: string };
}) {
  const { host, hostname, port } = new URL(url);
  const endMs = performance.now() + 1000 * seconds;
  let responses = 0;
  const loop = (resolve: (value: unknown) => void, reject: (error: Error) => void) => {
    const socket = connect({ host: hostname, port: Number(port), noDelay: true }).setEncoding('latin1');
    let received = '';
    const send = () => {
      const { line, body } = next();
      const headers = body && `content-type: application/json\r\ncontent-length: ${Buffer.byteLength(body)}\r\n`;
      socket.write(`${line} HTTP/1.1\r\nhost: ${host}\r\n${headers ?? ''}\r\n${body ?? ''}`);
    };
    socket.on('connect', send).on('error', reject);
    socket.on('close', () => reject(new Error(`${url} closed a connection`)));
    socket.on('data', (chunk: string) => {
      received += chunk;
      const bodyAt = received.indexOf('\r\n\r\n') + 4;
      if (bodyAt < 4 || received.length < bodyAt + Number(/content-length: (\d+)/i.exec(received)?.[1])) return;
      if (!received.startsWith('HTTP/1.1 200')) return void socket.destroy(new Error(received));
      received = '';
      responses += 1;
      if (performance.now() < endMs) send();
      else resolve(socket.destroy());
    });
  };
  await Promise.all(Array.from({ length: connections }, () => new Promise(loop)));
  return responses;
}
