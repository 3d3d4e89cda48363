import { connectToBroker, type KafkaClient } from '@milena/cli-runtime/kafka';
import { alterUserScramCredentials, describeUserScramCredentials } from '@milena/kafka-protocol';
import { endpointText, type Endpoint } from '@milena/model';
import { salted } from '../src/commands/security/credentials';
import { setUser } from '../src/commands/user/user-commands';
import { commandOutcome } from './command-outcome';
import { InProcessCluster } from './in-process-cluster';

jest.setTimeout(60_000);

const SHA_256 = 1;
const SHA_512 = 2;
const cluster = new InProcessCluster({});
let broker: Endpoint;
let client: KafkaClient;

beforeAll(async () => {
  await cluster.startController();
  broker = await cluster.startBroker(1, 'PLAINTEXT', {});
  client = await connectToBroker(broker, 30_000, {});
});
afterAll(async () => {
  client.close();
  await cluster.stop();
});

/** Runs `milena user set`, and returns the mechanisms that the user has afterwards. */
async function set(name: string, options: Partial<Parameters<typeof setUser>[1]> = {}) {
  const { message } = await commandOutcome(() =>
    setUser(name, { bootstrapServer: endpointText(broker), output: 'table', ...options }),
  );
  if (message !== '') throw new Error(message);
  const { results } = await client.request(describeUserScramCredentials, { users: [{ name }] });
  return results.flatMap(({ credentialInfos }) => credentialInfos);
}

describe('milena user set', () => {
  it('creates one credential, so that kafka-configs changes the only password', async () => {
    expect(await set('alice')).toMatchObject([{ mechanism: SHA_512 }]);
  });

  it('replaces every credential of a user, and deletes those that --mechanism does not name', async () => {
    const old = { name: 'bob', mechanism: SHA_256, ...salted('SCRAM-SHA-256', 'old', { iterations: 4_096 }) };
    await client.request(alterUserScramCredentials, { deletions: [], upsertions: [old] });
    expect(await set('bob')).toEqual([{ mechanism: SHA_256, iterations: 8_192 }]);
    expect(await set('bob', { mechanism: 'SCRAM-SHA-256,SCRAM-SHA-512' })).toHaveLength(2);
    expect(await set('bob', { mechanism: 'SCRAM-SHA-512' })).toMatchObject([{ mechanism: SHA_512 }]);
    await expect(set('bob', { mechanism: 'PLAIN' })).rejects.toThrow('--mechanism PLAIN');
  });
});
