// Measures the live memory of a running Node process. Forces garbage collection first, through the inspector that
// SIGUSR1 enables, so that measurements are repeatable. One process at a time: all inspectors use the same port.
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../conformance/harness/process.ts';

const inspector = 'http://127.0.0.1:9229/json/list';

const EXPRESSION = `(() => {
  const { heapUsed, external } = process.memoryUsage();
  setTimeout(() => process.getBuiltinModule('node:inspector').close(), 20);
  return heapUsed + external;
})()`;

async function targets(): Promise<[{ webSocketDebuggerUrl: string }] | undefined> {
  const response = await fetch(inspector).catch(() => undefined);
  return response && JSON.parse(await response.text());
}

function send<Result>(socket: WebSocket, id: number, method: string, params = {}) {
  return new Promise<Result>((resolve, reject) => {
    socket.addEventListener('close', () => reject(new Error('the inspector closed')), { once: true });
    socket.addEventListener('message', function onMessage({ data }) {
      const { id: of, result }: { id?: number; result: Result } = JSON.parse(data);
      if (of !== id) return;
      socket.removeEventListener('message', onMessage);
      resolve(result);
    });
    socket.send(JSON.stringify({ id, method, params }));
  });
}

/** Bytes of live heap objects and their external memory, mostly typed arrays. */
export async function liveBytes(pid: number) {
  await until('the inspector of another process to be gone', 10_000, async () => (await targets()) === undefined);
  process.kill(pid, 'SIGUSR1');
  const [{ webSocketDebuggerUrl }] = await until('the inspector', 10_000, targets);
  const socket = new WebSocket(webSocketDebuggerUrl);
  await new Promise((resolve, reject) => {
    socket.addEventListener('open', resolve, { once: true });
    socket.addEventListener('error', reject, { once: true });
  });
  await send(socket, 1, 'HeapProfiler.collectGarbage');
  // External memory is freed shortly after the collection.
  await delay(200);
  await send(socket, 2, 'HeapProfiler.collectGarbage');
  const { result } = await send<{ result: { value: number } }>(socket, 3, 'Runtime.evaluate', {
    expression: EXPRESSION,
  });
  socket.close();
  return result.value;
}
