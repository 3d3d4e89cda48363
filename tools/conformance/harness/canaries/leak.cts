// Leaks a canary secret on purpose through every channel, to test the leak detector.
import type { AddressInfo } from 'node:net';

const { writeSync, openSync } = require('node:fs');
const http2 = require('node:http2');
const { connect } = require('node:net');
const { devNull } = require('node:os');
const { MARK } = require('./canary-keys.cts');

process.stdout.write(`${MARK} output`);
writeSync(2, `${MARK} log`);
writeSync(openSync(devNull, 'w'), Buffer.from(`${MARK} file`));
const server = http2.createServer().listen(0, '127.0.0.1', () => {
  const { port } = server.address() as AddressInfo;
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
