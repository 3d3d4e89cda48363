// Leaks a canary secret on purpose through every channel, to test the leak detector.
import { writeSync, openSync } from 'node:fs';
import http2 from 'node:http2';
import { connect } from 'node:net';
import { devNull } from 'node:os';
import { MARK } from './canary-keys.ts';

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
