import { Code, ConnectError, type UnaryRequest, type UnaryResponse } from '@connectrpc/connect';
import { isGatewayUnreachable } from './describe-error';
import { GatewayConnection } from './gateway-connection';

const gatewayError = Object.assign(new ConnectError('denied', Code.Unauthenticated), { details: [{}] });

// eslint-disable-next-line no-restricted-globals -- the timers are Jest's fake ones
const elapse = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** A gateway that responds to probes according to `state`, and to a call after the given time. */
function fixture() {
  const gateway = { state: 'running' as 'running' | 'hanging' | 'down' | 'denying', calls: 0 };
  const connection = new GatewayConnection(async (timeoutMs) => {
    if (gateway.state === 'down') throw new TypeError('Failed to fetch');
    if (gateway.state === 'denying') throw gatewayError;
    if (gateway.state === 'running') return;
    await elapse(timeoutMs);
    throw new ConnectError('timed out', Code.DeadlineExceeded);
  });
  const call = (durationMs: number): Promise<string> =>
    connection
      .interceptor(({ signal }) => {
        gateway.calls += 1;
        return new Promise((resolve, reject) => {
          if (gateway.state === 'down') reject(ConnectError.from(new TypeError('Failed to fetch')));
          signal.addEventListener('abort', () => reject(signal.reason as Error));
          void elapse(durationMs).then(() => resolve({} as UnaryResponse));
        });
      })({ signal: new AbortController().signal } as UnaryRequest)
      .then(
        () => 'response',
        (error: unknown) => (isGatewayUnreachable(error) ? 'unreachable' : String(error)),
      );
  return { gateway, connection, call };
}

beforeEach(() => jest.useFakeTimers({ now: 1_000 }));
afterEach(() => jest.useRealTimers());

it.each(['running', 'denying'] as const)('lets a slow call finish while the gateway is %s', async (state) => {
  const { gateway, call } = fixture();
  gateway.state = state;
  const slow = call(30_000);
  await jest.advanceTimersByTimeAsync(30_000);
  expect(await slow).toBe('response');
});

it('does not blame the gateway for a probe that waited behind calls to which the gateway responded', async () => {
  const { gateway, call } = fixture();
  gateway.state = 'hanging';
  const calls = [call(5_000), call(10_000)];
  await jest.advanceTimersByTimeAsync(10_000);
  expect(await Promise.all(calls)).toEqual(['response', 'response']);
});

it.each([
  ['hanging', 7_000],
  ['down', 0],
] as const)('ends the calls to a gateway that is %s, sends no more, and recovers', async (state, detectionMs) => {
  const { gateway, connection, call } = fixture();
  const seen: (number | undefined)[] = [];
  connection.subscribe(() => seen.push(connection.unreachableSinceMs()));
  void call(500);
  await jest.advanceTimersByTimeAsync(900);
  gateway.state = state;
  const pending = call(600_000);
  await jest.advanceTimersByTimeAsync(detectionMs);
  expect([await pending, await call(0), gateway.calls]).toEqual(['unreachable', 'unreachable', 2]);
  await jest.advanceTimersByTimeAsync(60_000);
  gateway.state = 'running';
  await jest.advanceTimersByTimeAsync(7_000);
  expect(seen).toEqual([1_500, undefined]);
  const later = call(1);
  await jest.advanceTimersByTimeAsync(1);
  expect(await later).toBe('response');
});
