import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { AUTHORIZATION_ID_MISMATCH, scramClient, scramServer, WRONG_PASSWORD } from '@milena/security';

const mechanism = 'SCRAM-SHA-256';
const hashes = scramHashes(mechanism);
const salt = Buffer.from('salt');
const iterations = 4_096;
const keys = deriveScramKeys(mechanism, hashes.salted('pencil', salt, iterations));
const server = (nonce = 'server') =>
  scramServer(hashes, nonce, (user) => ({ user, mechanism, salt, iterations, ...keys }));

/** Runs a SCRAM exchange up to the client's final message. */
function begin(password: string, user = 'a,b=c') {
  const client = scramClient(hashes, { user, nonce: 'client' }, (...shape) => hashes.salted(password, ...shape));
  const step = server();
  const first = client.next().value as string;
  const final = client.next((step(first) as { reply: string }).reply).value as string;
  return { client, step, first, final };
}

describe('SCRAM', () => {
  it('authenticates client and server to each other, and only once per exchange', () => {
    const { client, step, final } = begin('pencil');
    const last = step(final) as { reply: string };
    expect(last).toMatchObject({ proven: { user: 'a,b=c' } });
    expect(client.next(last.reply).value).toBe(true);
    expect(step(final)).toHaveProperty('rejection');
  });

  it('rejects a wrong password, and a server that does not know the password', () => {
    const { client, step, final } = begin('pen');
    expect(step(final)).toMatchObject({ rejection: WRONG_PASSWORD });
    expect(client.next('v=AAAA').value).toBe(false);
  });

  it('does not hash for a server that demands more iterations than Kafka allows', () => {
    const client = scramClient(hashes, { user: 'a', nonce: 'client' }, () => Buffer.alloc(32));
    client.next();
    expect(client.next('r=clientserver,s=c2FsdA==,i=16385')).toEqual({ done: true, value: false });
  });

  it('rejects a replayed exchange (CVE-2024-56128)', () => {
    const { first, final } = begin('pencil');
    const other = server('another');
    other(first);
    expect(other(final)).toHaveProperty('rejection');
  });

  it('rejects an authorization id that differs from the user name', () => {
    expect(server()('n,a=admin,n=alice,r=x')).toMatchObject({ rejection: AUTHORIZATION_ID_MISMATCH });
  });
});
