import { metadata, saslAuthenticate, saslHandshake } from '@milena/kafka-protocol';
import { errorName } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

/** Whoever says a name is believed, for a second. */
function scene() {
  const step = (user: string) => Promise.resolve(user === '' ? { refusal: 'nobody' } : { reply: '', proven: { user } });
  const broker = new FakeBroker(
    {},
    { logins: () => ({ mechanisms: ['NAME'], sessionMs: () => 1_000, begin: () => step }) },
  );
  async function logIn(user: string) {
    await broker.answer(saslHandshake, 1, { mechanism: 'NAME' });
    return errorName((await broker.answer(saslAuthenticate, 2, { authBytes: Buffer.from(user) })).errorCode);
  }
  return { broker, logIn, ask: () => broker.answer(metadata, 12, { topics: [], allowAutoTopicCreation: false }) };
}

describe('a connection to a listener with SASL', () => {
  it('is served from its login until that runs out, and longer when it logs in again', async () => {
    const { broker, logIn, ask } = scene();
    await expect(ask()).rejects.toThrow('wants a login');
    for (let round = 0; round < 2; round += 1) {
      expect(await logIn('alice')).toBe('NONE');
      await broker.passTime(900);
      await ask();
    }
    await broker.passTime(101);
    await expect(ask()).rejects.toThrow('has expired');
  });

  it.each(['', 'bob'])('is good for nothing after it has tried to go on as "%s"', async (user) => {
    const { logIn, ask } = scene();
    await logIn('alice');
    expect(await logIn(user)).toBe('SASL_AUTHENTICATION_FAILED');
    await expect(ask()).rejects.toThrow('has failed');
    await expect(logIn('alice')).rejects.toThrow('has failed');
  });

  it('sends its message bare after a handshake of version 0', async () => {
    const { broker, ask } = scene();
    await broker.answer(saslHandshake, 0, { mechanism: 'NAME' });
    expect(await broker.askBytes(Buffer.from('alice'))).toHaveLength(0);
    await ask();
  });
});
