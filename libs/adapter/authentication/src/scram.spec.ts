import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { NO_PROXY, scramClient, scramServer, WRONG_PASSWORD } from '@milena/security';

const mechanism = 'SCRAM-SHA-256';
const hashes = scramHashes(mechanism);
const [salt, iterations] = [Buffer.from('salt'), 4_096];
const keys = deriveScramKeys(mechanism, hashes.salted('pencil', salt, iterations));
const server = (nonce = 'server') =>
  scramServer(hashes, nonce, (user) => ({ user, mechanism, salt, iterations, ...keys }));

/** Up to the client's last message. */
function begin(password: string, user = 'a,b=c') {
  const client = scramClient(hashes, { user, nonce: 'client' }, (...shape) => hashes.salted(password, ...shape));
  const [step, first] = [server(), client.next().value as string];
  const final = client.next((step(first) as { reply: string }).reply).value as string;
  return { client, step, first, final };
}

describe('SCRAM', () => {
  it('proves each side to the other, once', () => {
    const { client, step, final } = begin('pencil');
    const last = step(final) as { reply: string };
    expect(last).toMatchObject({ proven: { user: 'a,b=c' } });
    expect(client.next(last.reply).value).toBe(true);
    expect(step(final)).toHaveProperty('refusal');
  });

  it('believes neither a wrong password nor a server that does not know it', () => {
    const { client, step, final } = begin('pen');
    expect(step(final)).toMatchObject({ refusal: WRONG_PASSWORD });
    expect(client.next('v=AAAA').value).toBe(false);
  });

  it('takes no login that was overheard (CVE-2024-56128)', () => {
    const [{ first, final }, other] = [begin('pencil'), server('another')];
    other(first);
    expect(other(final)).toHaveProperty('refusal');
  });

  it('lets nobody act as somebody else', () => {
    expect(server()('n,a=admin,n=alice,r=x')).toMatchObject({ refusal: NO_PROXY });
  });
});
