// Loaded into a broker by profile.ts. A connection to the process's socket starts V8's CPU profiler, and receives one
// byte. When the peer ends its side, it receives the profile as JSON.
import { createServer, type Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';

function profile(socket: Socket) {
  const { Session } = process.getBuiltinModule('node:inspector');
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.start', () => socket.write(' '));
  socket.resume().on('end', () => {
    session.post('Profiler.stop', (_error, result) => socket.end(JSON.stringify(result.profile)));
  });
}

if (isMainThread) createServer({ allowHalfOpen: true }, profile).listen(`\0milena-profiler-${process.pid}`).unref();
