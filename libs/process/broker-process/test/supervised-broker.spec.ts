import { noMeter, noTracer, sleep } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { createRecordingLogger } from '@milena/platform/testing';
import { SupervisedBroker } from '../src/supervisor/supervised-broker';

/** Starts a command in place of a broker. Only lines that begin with `log` count as those of its logger. */
function supervise(...argv: string[]) {
  const logger = createRecordingLogger();
  const relayed: string[] = [];
  let onFailed = (): void => undefined;
  const failed = () => new Promise<void>((resolve) => (onFailed = resolve));
  const firstFailure = failed();
  const platform = createNodePlatform({ logger, tracer: noTracer, meter: noMeter });
  const broker = new SupervisedBroker({
    nodeId: 1,
    platform,
    argv,
    environment: {},
    relayLogLine: (line) => line.startsWith('log') && relayed.push(line) > 0,
    restart: { backoffMs: 1, backoffMaxMs: 1, startAttempts: 3 },
    startObstacle: () => undefined,
    onFailed: () => onFailed(),
  });
  broker.start();
  return { broker, logger, relayed, firstFailure, failed, timers: platform.timers };
}

const shell = (script: string) => supervise('/bin/sh', '-c', script);

describe('a supervised broker', () => {
  it('stays down after its attempts, reports its last error, and is tried again after SIGHUP', async () => {
    const { broker, firstFailure, failed } = shell('printf "port in use" >&2; exit 1');
    await firstFailure;
    expect(broker.restartCount).toBe(2);
    expect((await broker.status()).whyNotReady).toBe(
      'the broker exited with code 1 (port in use) and is not restarted',
    );
    const secondFailure = failed();
    broker.handleHangup();
    await secondFailure;
    expect(broker.restartCount).toBe(5);
  });

  it('is not restarted with an invalid configuration', async () => {
    const { broker, firstFailure } = shell('exit 2');
    await firstFailure;
    expect([broker.restartCount, broker.failure?.exitCode]).toEqual([0, 2]);
  });

  it.each([
    ['a missing executable', ['/no/such/program'], '/no/such/program'],
    ['an error that spawn throws', ['/bin/sh', 'x'.repeat(200_000)], 'E2BIG'],
  ])('fails alone after %s', async (_, argv, error) => {
    const { broker, firstFailure } = supervise(...argv);
    await firstFailure;
    expect([broker.restartCount, broker.failure?.description]).toEqual([2, expect.stringContaining(error)]);
  });

  it('has its long log lines relayed in one piece, and its other output logged', async () => {
    const { logger, relayed, firstFailure } = shell('printf "log%0500000d\\ncrash\\n" 7 >&2; exit 2');
    await firstFailure;
    expect(relayed.map(({ length }) => length)).toEqual([500_003]);
    expect(logger.lines.flatMap(({ facts }) => facts['line'] ?? [])).toEqual(['crash']);
  });

  it('stops although its process is stopped, and is not restarted afterwards', async () => {
    const script = `
      process.on('SIGTERM', () => process.exit(0));
      process.on('message', () => undefined);
      process.send({ type: 'loaded' }, () => process.kill(process.pid, 'SIGSTOP'));`;
    const { broker, timers } = supervise(process.execPath, '-e', script);
    while ((await broker.status()).whyNotReady === 'the broker is starting') await sleep(timers, 10);
    expect((await broker.status()).whyNotReady).toBe('the broker does not respond');
    expect([await broker.stop(), broker.restartCount]).toEqual([undefined, 0]);
  }, 30_000);
});
