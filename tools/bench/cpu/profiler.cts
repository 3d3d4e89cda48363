// Loaded into a broker by profile.ts. A connection to the process's socket starts V8's CPU profiler, and receives one
// byte. When the peer ends its side, it receives the profile as JSON.
import type * as Inspector from 'node:inspector';
import type * as Net from 'node:net';
import type * as WorkerThreads from 'node:worker_threads';

const { createServer }: typeof Net = require('node:net');
const { isMainThread }: typeof WorkerThreads = require('node:worker_threads');

function profile(socket: Net.Socket) {
  const { Session }: typeof Inspector = require('node:inspector');
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.start', () => socket.write(' '));
  socket.resume().on('end', () => {
    session.post('Profiler.stop', (_error, result) => socket.end(JSON.stringify(result.profile)));
  });
}

if (isMainThread) createServer({ allowHalfOpen: true }, profile).listen(`\0milena-profiler-${process.pid}`).unref();
