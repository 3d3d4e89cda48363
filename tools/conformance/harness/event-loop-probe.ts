// Loaded into a process by event-loop-stalls.ts. Records the most CPU time that the main thread used between
// two turns of the event loop. Each connection to the Unix socket `$EVENT_LOOP_PROBES/<pid>` reads that maximum and resets it.
import { createServer } from 'node:net';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';

const sampleIntervalMs = 2;

function threadCpuMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

if (isMainThread) {
  let previousMs = threadCpuMs();
  let longestMs = 0;
  const sample = () => {
    const nowMs = threadCpuMs();
    longestMs = Math.max(longestMs, nowMs - previousMs);
    previousMs = nowMs;
  };
  setInterval(sample, sampleIntervalMs).unref();
  const server = createServer((socket) => {
    sample();
    socket.on('error', () => {}).end(`${longestMs}`);
    longestMs = 0;
  });
  server.listen(join(process.env.EVENT_LOOP_PROBES ?? '', `${process.pid}`)).unref();
}
