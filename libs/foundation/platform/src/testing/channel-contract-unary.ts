import { CONTRACT_METHODS, bytes, type CurrentChannelFixture } from './channel-contract-fixture';
import type { UnaryOutcome } from '../channel';

type Call = (method: string, request: Uint8Array, timeoutMs?: number) => Promise<UnaryOutcome>;

function caller(current: CurrentChannelFixture): Call {
  return (method, request, timeoutMs = 5000) => {
    const { channel, subject } = current();
    return subject.settle(channel.unary(method, request, { timeoutMs }));
  };
}

function describeResponses(current: CurrentChannelFixture): void {
  const call = caller(current);

  it('delivers a request and its response, including empty and large ones', async () => {
    for (const size of [0, 5, 6 * 1024 * 1024]) {
      const request = Buffer.alloc(size, 'ab');
      const outcome = await call(CONTRACT_METHODS.echo, request);
      expect(outcome.ok && Buffer.compare(Buffer.from(outcome.value), request)).toBe(0);
    }
  });

  it.each([2 ** 31 - 1, 2 ** 31, Number.MAX_SAFE_INTEGER])(
    'does not time out at once with a timeout of %i ms',
    async (ms) => {
      const { channel, subject } = current();
      let outcome: UnaryOutcome | undefined;
      void channel.unary(CONTRACT_METHODS.silent, bytes(''), { timeoutMs: ms }).then((ended) => (outcome = ended));
      await subject.settle(channel.unary(CONTRACT_METHODS.silent, bytes(''), { timeoutMs: 100 }));
      expect(outcome).toBeUndefined();
    },
  );

  it('returns the Failure of the handler to the caller', async () => {
    expect(await call(CONTRACT_METHODS.fail, bytes(''))).toEqual({
      ok: false,
      error: {
        reason: 'status',
        status: 'UNAVAILABLE',
        failure: { code: 'NOT_CONTROLLER', message: 'node 3 leads: né' },
        message: 'node 3 leads: né',
      },
    });
  });

  it('fails with INVALID_REQUEST if the handler cannot parse the request', async () => {
    const outcome = await call(CONTRACT_METHODS.malformed, bytes(''));
    expect(outcome).toMatchObject({ error: { reason: 'status', failure: { code: 'INVALID_REQUEST' } } });
  });

  it('fails with UNIMPLEMENTED for an unregistered method', async () => {
    const outcome = await call(CONTRACT_METHODS.missing, bytes(''));
    expect(outcome).toMatchObject({ ok: false, error: { reason: 'status', status: 'UNIMPLEMENTED' } });
  });

  it('passes the trace context to the handler', async () => {
    const { channel, subject } = current();
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    const traced = channel.unary(CONTRACT_METHODS.trace, bytes(''), { timeoutMs: 5000, trace: { traceparent } });
    expect(await subject.settle(traced)).toEqual({ ok: true, value: bytes(traceparent) });
    expect(await call(CONTRACT_METHODS.trace, bytes(''))).toEqual({ ok: true, value: bytes('none') });
  });

  it.each([0, Number.MAX_SAFE_INTEGER])('passes the metadata offset %i to the handler', async (metadataOffset) => {
    const { channel, subject } = current();
    const sent = channel.unary(CONTRACT_METHODS.metadataOffset, bytes(''), { timeoutMs: 5000, metadataOffset });
    expect(await subject.settle(sent)).toEqual({ ok: true, value: bytes(String(metadataOffset)) });
  });

  it('passes the call ID to the handler', async () => {
    const { channel, subject } = current();
    const callId = 'OzNYGJBrTPWiBNZpsvGO3w';
    const named = channel.unary(CONTRACT_METHODS.callId, bytes(''), { timeoutMs: 5000, callId });
    expect(await subject.settle(named)).toEqual({ ok: true, value: bytes(callId) });
    expect(await call(CONTRACT_METHODS.callId, bytes(''))).toEqual({ ok: true, value: bytes('none') });
  });
}

function describeFailures(current: CurrentChannelFixture): void {
  const call = caller(current);

  it('fails with timeout if no response arrives', async () => {
    expect(await call(CONTRACT_METHODS.silent, bytes(''), 30)).toMatchObject({
      ok: false,
      error: { reason: 'timeout' },
    });
  });

  it('fails with refused if nothing listens', async () => {
    const { subject } = current();
    const channel = subject.connector.connect(await subject.unusedEndpoint(), 'test');
    const outcome = await subject.settle(channel.unary(CONTRACT_METHODS.echo, bytes(''), { timeoutMs: 5000 }));
    expect(outcome).toMatchObject({ ok: false, error: { reason: 'refused' } });
    channel.close();
  });

  it('fails with reset if the connection breaks before the response', async () => {
    const { subject, channel, server } = current();
    await call(CONTRACT_METHODS.echo, bytes('connected'));
    const outcome = channel.unary(CONTRACT_METHODS.silent, bytes(''), { timeoutMs: 5000 });
    await call(CONTRACT_METHODS.echo, bytes('after'));
    await server.stop();
    expect(await subject.settle(outcome)).toMatchObject({ ok: false, error: { reason: 'reset' } });
  });

  it('reconnects on the next call once the server is back', async () => {
    const { server } = current();
    await call(CONTRACT_METHODS.echo, bytes('before'));
    await server.stop();
    // The first call may still go out on the connection that is breaking.
    expect(await call(CONTRACT_METHODS.echo, bytes('down'))).toMatchObject({ ok: false });
    expect(await call(CONTRACT_METHODS.echo, bytes('down'))).toMatchObject({ ok: false, error: { reason: 'refused' } });
    await server.restart();
    expect(await call(CONTRACT_METHODS.echo, bytes('up'), 1000)).toMatchObject({ ok: true });
  });

  it('fails with cancelled for calls that are in flight or start after the channel is closed', async () => {
    const { channel, subject } = current();
    const open = channel.unary(CONTRACT_METHODS.silent, bytes(''), { timeoutMs: 5000 });
    channel.close();
    expect(await subject.settle(open)).toMatchObject({ ok: false, error: { reason: 'cancelled' } });
    expect(await call(CONTRACT_METHODS.echo, bytes(''))).toMatchObject({ ok: false, error: { reason: 'cancelled' } });
  });
}

/** Defines the contract tests for unary calls. */
export function describeUnaryCalls(current: CurrentChannelFixture): void {
  describeResponses(current);
  describeFailures(current);
}
