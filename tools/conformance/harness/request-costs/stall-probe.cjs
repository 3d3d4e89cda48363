// Preloaded into a process (`--require`): records the most CPU time that its main thread used in one turn of the event loop.
// A connection to the socket STALL_PROBE_DIRECTORY/PID receives that time in milliseconds and resets it.
const { createServer } = require('node:net');
const { join } = require('node:path');
const { isMainThread } = require('node:worker_threads');

function cpuMs() {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

if (isMainThread) {
  let lastMs = cpuMs();
  let longestMs = 0;
  const sample = () => {
    const nowMs = cpuMs();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  setInterval(sample, 2).unref();
  const server = createServer((socket) => {
    sample();
    socket.end(`${longestMs}`);
    longestMs = 0;
  });
  server.listen(join(process.env.STALL_PROBE_DIRECTORY ?? '', `${process.pid}`)).unref();
}
