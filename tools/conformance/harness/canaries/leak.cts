// Leaks a canary secret on purpose through every channel, to test the leak detector.

import type { CanaryKeys } from './canary-keys.cts';

const { writeSync, openSync }: typeof import('node:fs') = require('node:fs');
const http2: typeof import('node:http2') = require('node:http2');
const { connect }: typeof import('node:net') = require('node:net');
const { devNull }: typeof import('node:os') = require('node:os');
const { MARK }: CanaryKeys = require('./canary-keys.cts');

process.stdout.write(`${MARK} output`);
writeSync(2, `${MARK} log`);
writeSync(openSync(devNull, 'w'), Buffer.from(`${MARK} file`));
const server = http2.createServer().listen(0, '127.0.0.1', () => {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  const { port } = address;
  connect(port, '127.0.0.1')
    .on('error', () => {})
    .end(`${MARK} socket`);
  const call = http2.connect(`http://127.0.0.1:${port}`).request({ 'x-secret': `${MARK} header` });
  call.resume().on('close', () => process.exit());
});
server.on('stream', (stream) => {
  stream.respond({}, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-message': `${MARK} trailer` })).end(`${MARK} message`);
});
