// One page of a headless Chromium, driven through the Chrome DevTools Protocol.
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '../process.mjs';

const BROWSER_TIMEOUT_MS = 120_000;

/**
 * Runs `work({send, evaluate})` on an empty page. `send(method, params)` calls a method of the protocol, and
 * `evaluate(expression)` returns the value of JavaScript in the page. The variable CHROMIUM names another executable.
 */
export async function withBrowserPage(work) {
  const profile = mkdtempSync(join(tmpdir(), 'milena-chromium-'));
  const flags = ['--headless', '--disable-gpu', '--disable-dev-shm-usage', '--hide-scrollbars', '--disable-lcd-text'];
  // Chromium's sandbox does not start as root.
  if (process.getuid?.() === 0) flags.push('--no-sandbox');
  // Unlike a debugging port, the pipe ends Chromium when this process is killed.
  flags.push('--remote-debugging-pipe', `--user-data-dir=${profile}`);
  const browser = spawn(process.env.CHROMIUM ?? 'chromium', flags, {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
    timeout: BROWSER_TIMEOUT_MS,
  });
  const ended = new Promise((resolve) => {
    browser.on('error', (error) => resolve({ error: { message: `failed to start Chromium: ${error.message}` } }));
    browser.on('exit', (code, signal) => resolve({ error: { message: `Chromium exited (${signal ?? code})` } }));
  });
  const call = protocolClient(browser.stdio[3], browser.stdio[4], ended);
  try {
    const { targetId } = await call('Target.createTarget', { url: 'about:blank' });
    const { sessionId } = await call('Target.attachToTarget', { targetId, flatten: true });
    const send = (method, params) => call(method, params, sessionId);
    async function evaluate(expression) {
      const options = { expression, returnByValue: true, awaitPromise: true };
      const { result, exceptionDetails } = await send('Runtime.evaluate', options);
      expect(exceptionDetails === undefined, `failed to evaluate ${expression}: ${result.description}`);
      return result.value;
    }
    return await work({ send, evaluate });
  } finally {
    browser.kill();
    await ended;
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Returns a function that sends a request and resolves with its result. Messages are JSON, terminated by NUL. */
function protocolClient(requests, responses, ended) {
  const pending = new Map();
  let nextId = 1;
  let partial = '';
  // `ended` reports why a pipe broke.
  for (const pipe of [requests, responses]) pipe.on('error', () => {});
  responses.setEncoding('utf8').on('data', (chunk) => {
    const messages = (partial + chunk).split('\0');
    partial = messages.pop() ?? '';
    for (const message of messages.map((text) => JSON.parse(text))) pending.get(message.id)?.(message);
  });
  return async (method, params, sessionId) => {
    const id = nextId++;
    requests.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    const { result, error } = await Promise.race([new Promise((resolve) => pending.set(id, resolve)), ended]);
    pending.delete(id);
    expect(error === undefined, `${method}: ${error?.message}`);
    return result;
  };
}
