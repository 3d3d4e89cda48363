import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname } from 'node:path';
import { sendTextError } from '../admin-connect';
import type { ConsoleFiles } from './console-files';

const CONTENT_TYPES: ReadonlyMap<string, string> = new Map([
  ['.js', 'text/javascript; charset=utf-8'],
  ['.css', 'text/css; charset=utf-8'],
  ['.map', 'application/json'],
  ['.md', 'text/markdown; charset=utf-8'],
  ['.svg', 'image/svg+xml'],
  ['.png', 'image/png'],
  ['.woff2', 'font/woff2'],
]);
const NOT_INSTALLED =
  'The web console is not installed: this gateway cannot read the directory "console" next to its main.js.\n' +
  'Use a release archive, or run "npm run build". The admin API is not affected.\n';

/**
 * Responds with `index.html`, whose `<base>` is the relative path from `path` to the root. The console therefore works
 * below any path prefix of a reverse proxy.
 */
export async function servePage(files: ConsoleFiles, path: string, response: ServerResponse): Promise<void> {
  const index = await files.index();
  if (index === undefined) return sendTextError(response, 404, NOT_INSTALLED);
  const root = '../'.repeat(path.split('/').length - 2) || './';
  const page = index.replace('<base href="./"', `<base href="${root}"`);
  const headers = { 'content-type': 'text/html; charset=utf-8', 'content-length': Buffer.byteLength(page) };
  response.writeHead(200, headers).end(page);
}

/** Responds with a file of `assets/`. Its name has a hash of its content, so a browser may cache it for ever. */
export async function serveAsset(
  files: ConsoleFiles,
  name: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const asset = await files.asset(name);
  if (asset === undefined) return sendTextError(response, 404, 'the web console has no such file; reload the page\n');
  const isGzipped = acceptsGzip(request.headers['accept-encoding']);
  const body = isGzipped ? asset.gzipped : asset.plain;
  response
    .writeHead(200, {
      'content-type': CONTENT_TYPES.get(extname(name)) ?? 'application/octet-stream',
      'content-length': body.byteLength,
      'cache-control': 'public, max-age=31536000, immutable',
      vary: 'accept-encoding',
      ...(isGzipped && { 'content-encoding': 'gzip' }),
    })
    .end(body);
}

function acceptsGzip(header = ''): boolean {
  return header.split(',').some((item) => {
    const [coding = '', weight = 'q=1'] = item.split(';').map((part) => part.trim().toLowerCase());
    return coding === 'gzip' && Number(weight.slice('q='.length)) > 0;
  });
}
