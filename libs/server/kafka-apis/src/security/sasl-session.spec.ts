import { apiVersions, metadata, saslAuthenticate, saslHandshake } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';
import type { SaslStep } from '@milena/security';
import { FakeBroker } from '../testing/fake-broker';

/** A broker whose SASL mechanism accepts any user name, by default for one second. */
function fixture({ sessionMs = 1_000, outcome }: { sessionMs?: number; outcome?: () => SaslStep } = {}) {
  const step = (user: string) =>
    Promise.resolve(outcome?.() ?? (user === '' ? { rejection: 'unknown user' } : { reply: '', proven: { user } }));
  const broker = new FakeBroker(
    {},
    { logins: () => ({ mechanisms: ['NAME'], sessionMs: () => sessionMs, begin: () => step }) },
  );
  async function logIn(user: string) {
    await broker.call(saslHandshake, 1, { mechanism: 'NAME' });
    return errorName((await broker.call(saslAuthenticate, 2, { authBytes: Buffer.from(user) })).errorCode);
  }
  return { broker, logIn, send: () => broker.call(metadata, 12, { topics: [], allowAutoTopicCreation: false }) };
}

describe('a connection to a listener with SASL', () => {
  it('is served from authentication until the session expires, and longer after re-authentication', async () => {
    const { broker, logIn, send } = fixture();
    await expect(send()).rejects.toThrow('requires SASL authentication');
    for (let round = 0; round < 2; round += 1) {
      expect(await logIn('alice')).toBe('NONE');
      await broker.passTime(900);
      await send();
    }
    await broker.passTime(101);
    await expect(send()).rejects.toThrow('has expired');
  });

  it.each(['', 'bob'])('is unusable after it tries to re-authenticate as "%s"', async (user) => {
    const { logIn, send } = fixture();
    await logIn('alice');
    expect(await logIn(user)).toBe('SASL_AUTHENTICATION_FAILED');
    await expect(send()).rejects.toThrow('has failed');
    await expect(logIn('alice')).rejects.toThrow('has failed');
  });

  it.each([
    ['alice', 'markAuthenticated User:alice'],
    ['', 'closeAfterResponse'],
  ])('reports the authentication of "%s" to its listener with %s', async (user, expected) => {
    const { broker, logIn } = fixture();
    const calls: string[] = [];
    broker.reconnect({
      markAuthenticated: (principal) => void calls.push(`markAuthenticated ${principal}`),
      closeAfterResponse: () => void calls.push('closeAfterResponse'),
    });
    await logIn(user);
    expect(calls).toEqual([expected]);
  });

  it('fails if ApiVersions comes between SaslHandshake and SaslAuthenticate', async () => {
    const { broker, logIn } = fixture();
    await broker.call(saslHandshake, 1, { mechanism: 'NAME' });
    expect(errorName((await broker.call(apiVersions, 0, {})).errorCode)).toBe('ILLEGAL_SASL_STATE');
    await expect(logIn('alice')).rejects.toThrow('has failed');
  });

  it('does not expire when connections.max.reauth.ms is negative', async () => {
    const { broker, logIn, send } = fixture({ sessionMs: -1 });
    await logIn('alice');
    await broker.passTime(1_000);
    await expect(send()).resolves.toBeDefined();
  });

  it('expires with its token, even if sessions have no time limit', async () => {
    const outcome = (): SaslStep => ({ reply: '', proven: { user: 'alice', expiresAtMs: broker.nowMs + 500 } });
    const { broker, logIn, send } = fixture({ sessionMs: 0, outcome });
    await logIn('alice');
    await send();
    await broker.passTime(501);
    await expect(send()).rejects.toThrow('has expired');
  });

  it('is closed without an authentication error if the broker is too busy to check the password', async () => {
    const { logIn } = fixture({ outcome: () => ({ rejection: 'too many', isBusy: true }) });
    await expect(logIn('alice')).rejects.toThrow('too many');
  });

  it('does not count against any quota before authentication', async () => {
    const { broker, logIn } = fixture();
    broker.commit([{ type: 'ClientQuotaRecord', entity: { user: null }, key: 'request_percentage', value: 1 }]);
    let nowMs = 0;
    // Every request takes a second.
    Object.assign(broker.context.platform.clock, { monotonicMs: () => (nowMs += 1_000) });
    const pauseMs = async () =>
      (await broker.call(apiVersions, 2, { clientSoftwareName: '', clientSoftwareVersion: '' })).throttleTimeMs;
    expect(await pauseMs()).toBe(0);
    await logIn('alice');
    expect(await pauseMs()).toBeGreaterThan(0);
  });

  it('sends raw SASL tokens after a version 0 handshake', async () => {
    const { broker, send } = fixture();
    await broker.call(saslHandshake, 0, { mechanism: 'NAME' });
    expect(await broker.sendBytes(Buffer.from('alice'))).toHaveLength(0);
    await send();
  });
});
