import { GatewayFixture } from '../testing/gateway-fixture';

const withQuota = () =>
  GatewayFixture.with([
    { type: 'ClientQuotaRecord', entity: { user: null, 'client-id': 'app' }, key: 'producer_byte_rate', value: 5 },
  ]);

it('lists a default entity', async () => {
  expect(await (await withQuota()).call('QuotaService/ListQuotas')).toEqual({
    totalSize: 1,
    quotas: [{ entity: { defaultUser: true, clientId: 'app' }, limits: { producer_byte_rate: 5 } }],
  });
});

it.each([
  [{}, 'entity: is required'],
  [{ entity: {} }, 'entity: must have user'],
  [{ entity: { user: 'alice', defaultUser: true } }, 'cannot be combined with default_user'],
  [{ entity: { user: 'users/alice' } }, 'without the prefix users/'],
  [{ entity: { clientId: 'app' } }, 'has no quota'],
  [{ entity: { defaultUser: true, clientId: 'app' }, keys: ['rate'] }, "no limit 'rate'; it has producer_byte_rate"],
])('rejects DeleteQuota with %j', async (request, message) => {
  expect((await (await withQuota()).call('QuotaService/DeleteQuota', request)).failure?.message).toContain(message);
});
