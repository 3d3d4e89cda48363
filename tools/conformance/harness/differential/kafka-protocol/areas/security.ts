import type { RecordingKafkaClient } from '../recording-kafka-client.ts';

const sha256 = 1;
const sha512 = 2;
const bytes = (text: string) => Buffer.from(text).toString('base64');

/** Security APIs without an authorizer, SASL or tokens. SCRAM credentials can still be managed. */
export async function sendRequests(broker: RecordingKafkaClient) {
  const alice = broker.named('alice');
  const bob = broker.named('bob');
  const alter = (title: string, body: object) => broker.compare(title, 'AlterUserSCRAMCredentials', 0, body);
  const describe = (title: string, names: readonly string[]) =>
    broker.compare(title, 'DescribeUserSCRAMCredentials', 0, { Users: names.map((Name) => ({ Name })) });
  const credential = (Name: string, more = {}) => {
    const secrets = { Salt: bytes('salt'), SaltedPassword: bytes('salted') };
    return { Name, Mechanism: sha256, Iterations: 4096, ...secrets, ...more };
  };
  await alter('two users', { Upsertions: [credential(alice), credential(bob, { Mechanism: sha512 })] });
  await alter('another mechanism', { Upsertions: [credential(alice, { Mechanism: sha512, Iterations: 16_384 })] });
  await describe('described', [alice, bob, broker.named('carol')]);
  await describe('described twice', [alice, alice]);
  await alter('too few iterations', { Upsertions: [credential(alice, { Iterations: 4095 })] });
  await alter('too many iterations', { Upsertions: [credential(alice, { Iterations: 16_385 })] });
  await alter('an unknown mechanism', { Upsertions: [credential(alice, { Mechanism: 9 })] });
  await alter('no name', { Upsertions: [credential('')] });
  await alter('no name and an unknown mechanism', { Deletions: [{ Name: '', Mechanism: 9 }] });
  await alter('no salt', { Upsertions: [credential(broker.named('dave'), { Salt: '' })] });
  await alter('no password', { Upsertions: [credential(broker.named('erin'), { SaltedPassword: '' })] });
  await alter('one user twice', { Upsertions: [credential(alice), credential(alice, { Mechanism: sha512 })] });
  const removal = { Name: alice, Mechanism: sha256 };
  await alter('removed and set', { Deletions: [removal], Upsertions: [credential(alice)] });
  await alter('removed', { Deletions: [removal] });
  await alter('removed again', { Deletions: [removal] });
  await alter('nothing', {});
  await describe('described afterwards', [alice]);
}
