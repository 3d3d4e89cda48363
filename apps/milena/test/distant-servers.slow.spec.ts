import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SERVICES } from '@milena/model';
import { buildBundles, bundle, Running, startDev } from './dev-process';

jest.setTimeout(60_000);

/**
 * `far.test` has a second address at which nothing listens. A process notices that a connection to the first one is
 * open only after 300 ms, because its event loop stands still, and Node runs timers before it polls sockets.
 */
const DISTANT_HOST = `
const dns = require('node:dns');
const { lookup } = dns;
const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
dns.lookup = (host, options, done) => {
  if (host !== 'far.test') return lookup(host, options, done);
  setImmediate(() => {
    done(null, addresses);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  });
};`;
const dir = mkdtempSync(join(tmpdir(), 'milena-distant-'));
const far = (address: string | undefined) => `${address}`.replace(/^[^:]+/, 'far.test');

async function runWith(preload: string, app: string, ...args: readonly string[]) {
  const file = join(dir, 'preload.cjs');
  writeFileSync(file, DISTANT_HOST + preload);
  const running = Running.start([process.execPath, '--require', file, bundle(app), ...args]);
  return { code: await running.ended, stdout: running.stdout, stderr: running.stderr };
}

beforeAll(buildBundles);
afterAll(() => rmSync(dir, { recursive: true }));

it.each([...Object.values(SERVICES).map(({ app }) => app), 'milena'])(
  '%s lets the connections of any library reach a server that is 300 ms away',
  async (app) => {
    const server = createServer((_, response) => response.writeHead(204, { connection: 'close' }).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://far.test:${(server.address() as AddressInfo).port}`;
    const request = `process.once('beforeExit', () => fetch('${url}').then(({ status }) => console.log(status)));`;
    const finished = await runWith(request, app, '--version');
    server.close();
    expect(finished).toMatchObject({ code: 0, stdout: expect.stringMatching(/^204$/m) });
  },
);

it('reaches a broker and a gateway that are 300 ms away', async () => {
  const { dev, ready } = await startDev(join(dir, 'data'), '--set', 'http.allowed.hosts=far.test');
  try {
    for (const command of [
      `topic list -b ${far(ready.bootstrap)}`,
      `broker log-dirs 1 --admin-server ${far(ready.admin)}`,
    ])
      expect(await runWith('', 'milena', ...command.split(' '))).toMatchObject({ code: 0, stderr: '' });
  } finally {
    dev.child.kill();
    await dev.ended;
  }
});
