// Serves the built site as GitHub Pages does. VitePress's own preview server would listen on all interfaces.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';

export const DEFAULT_PORT = 9680;

const CONTENT_TYPES: Record<string, string> = {
  '.css': 'text/css',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.json': 'application/json',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

/**
 * Serves `directory` on 127.0.0.1.
 * @param options `base` begins and ends with a slash. Port 0 selects a free port.
 */
export async function serveSite(directory: string, { base, port }: { base: string; port: number }) {
  async function respond(request: IncomingMessage, response: ServerResponse) {
    // The parser removes `..` segments, and the path is never decoded, so it stays inside the directory.
    const requested = URL.parse(request.url ?? '', 'http://localhost')?.pathname.replace(/\/$/, '/index') ?? '';
    const path = extname(requested) === '' ? `${requested}.html` : requested;
    const read = (file: string) => readFile(join(directory, file)).catch(() => undefined);
    const body = path.startsWith(base) ? await read(path.slice(base.length)) : undefined;
    const type = body === undefined ? CONTENT_TYPES['.html'] : CONTENT_TYPES[extname(path)];
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': type ?? 'application/octet-stream' });
    response.end(body ?? (await read('404.html')));
  }
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const address = server.address() as AddressInfo;
  return { server, url: `http://127.0.0.1:${address.port}${base}` };
}
