import { alterUserScramCredentialsRpc } from '@milena/cluster-protocol';
import { alterUserScramCredentials, describeUserScramCredentials } from '@milena/kafka-protocol';
import { errorCode, NO_OFFSET, success } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const secrets = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('salted') };
const upsertion = (name: string, mechanism = 1) => ({ name, mechanism, iterations: 4096, ...secrets });

describe('AlterUserScramCredentials', () => {
  it('forwards the derived keys, never the salted password', async () => {
    const broker = new FakeBroker();
    broker.onController = (method, bytes) => {
      expect(method).toBe(alterUserScramCredentialsRpc.method);
      expect(Buffer.from(bytes).includes('SCRAM-SHA-256 stored salted')).toBe(true);
      const { deletions, upsertions } = alterUserScramCredentialsRpc.decodeRequest(bytes);
      const users = [...deletions, ...upsertions].map(({ user }) => ({ user, result: success(null) }));
      return { ok: true, value: alterUserScramCredentialsRpc.encodeResponse({ users, metadataOffset: NO_OFFSET }) };
    };
    const deletions = [{ name: 'bob', mechanism: 2 }];
    const request = { deletions, upsertions: [upsertion('alice'), upsertion('carol', 9)] };
    const { results } = await broker.call(alterUserScramCredentials, 0, request);
    expect(results.map(({ user, errorCode: code }) => [user, code])).toEqual([
      ['carol', errorCode('UNSUPPORTED_SASL_MECHANISM')],
      ['bob', 0],
      ['alice', 0],
    ]);
  });

  it('returns an error for every user if no controller responds', async () => {
    const request = {
      deletions: [],
      upsertions: [upsertion('alice'), { ...upsertion('bob'), saltedPassword: Buffer.alloc(0) }],
    };
    const { results } = await new FakeBroker().call(alterUserScramCredentials, 0, request);
    expect(new Map(results.map(({ user, errorCode: code }) => [user, code]))).toEqual(
      new Map([
        ['alice', errorCode('NOT_CONTROLLER')],
        ['bob', errorCode('UNACCEPTABLE_CREDENTIAL')],
      ]),
    );
  });
});

it('DescribeUserScramCredentials returns mechanisms and iterations of the requested users, or of all', async () => {
  const broker = new FakeBroker();
  const keys = { storedKey: Buffer.from('stored'), serverKey: Buffer.from('server') };
  const record = { type: 'UserScramCredentialRecord', salt: secrets.salt, ...keys, iterations: 4096 } as const;
  broker.commit([
    { ...record, user: 'alice', mechanism: 'SCRAM-SHA-512' },
    { ...record, user: 'alice', mechanism: 'SCRAM-SHA-256' },
  ]);
  const described = async (users: readonly string[] | null) => {
    const names = users?.map((name) => ({ name })) ?? null;
    const { results } = await broker.call(describeUserScramCredentials, 0, { users: names });
    return results.map(({ user, errorCode: code, credentialInfos }) => [user, code, credentialInfos.length]);
  };
  expect(await described(null)).toEqual([['alice', 0, 2]]);
  expect(await described(['alice', 'bob', 'carol', 'carol'])).toEqual([
    ['alice', 0, 2],
    ['bob', errorCode('RESOURCE_NOT_FOUND'), 0],
    ['carol', errorCode('DUPLICATE_RESOURCE'), 0],
  ]);
});
