import { alterClientQuotasRpc } from '@milena/cluster-protocol';
import { alterClientQuotas, describeClientQuotas } from '@milena/kafka-protocol';
import type { QuotaEntity } from '@milena/metadata';
import { errorCode, failure, NO_OFFSET, success } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const component = (entityType: string, matchType: number, match: string | null = null) => ({
  entityType,
  matchType,
  match,
});

describe('DescribeClientQuotas', () => {
  const broker = new FakeBroker();
  const entities: readonly QuotaEntity[] = [
    { user: 'alice' },
    { user: 'alice', 'client-id': 'app' },
    { user: 'alice', 'client-id': null },
    { ip: '::1' },
  ];
  broker.commit(entities.map((entity) => ({ type: 'ClientQuotaRecord', entity, key: 'a', value: 1.5 })));

  it.each([
    ['all', [], false, [0, 1, 2, 3]],
    ['nobody', [], true, []],
    ['a user, wherever', [component('user', 0, 'alice')], false, [0, 1, 2]],
    ['a user alone', [component('user', 0, 'alice')], true, [0]],
    ['the default of clients', [component('client-id', 1)], false, [2]],
    ['any client, the default too', [component('client-id', 2)], false, [1, 2]],
  ])('finds %s', async (_whom, components, strict, found) => {
    const { entries } = await broker.call(describeClientQuotas, 1, { components, strict });
    const named = entries?.map(({ entity }) =>
      Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName])),
    );
    expect(named).toEqual(found.map((index) => entities[index]));
    expect(entries?.every(({ values }) => values[0]?.value === 1.5)).toBe(true);
  });

  it('rejects an invalid filter, with null entries', async () => {
    const components = [component('user', 2), component('user', 1)];
    const response = await broker.call(describeClientQuotas, 0, { components, strict: false });
    expect(response).toMatchObject({ errorCode: errorCode('INVALID_REQUEST'), entries: null });
  });
});

it('AlterClientQuotas returns a result per entity, in request order', async () => {
  const broker = new FakeBroker();
  broker.onController = (_method, bytes) => {
    const { entries } = alterClientQuotasRpc.decodeRequest(bytes);
    expect(entries.map(({ alterations }) => alterations)).toEqual([
      [{ key: 'a', value: 5 }],
      [{ key: 'a', value: undefined }],
    ]);
    const outcomes = [failure('INVALID_REQUEST', 'no'), success(null)];
    return { ok: true, value: alterClientQuotasRpc.encodeResponse({ outcomes, metadataOffset: NO_OFFSET }) };
  };
  const entry = (entityType: string, remove = false) => ({
    entity: [{ entityType, entityName: 'x' }],
    ops: [{ key: 'a', value: 5, remove }],
  });
  const request = { entries: [entry('user'), entry('group'), entry('client-id', true)], validateOnly: false };
  const { entries } = await broker.call(alterClientQuotas, 1, request);
  expect(entries.map(({ errorCode: code }) => code)).toEqual([
    errorCode('INVALID_REQUEST'),
    errorCode('INVALID_REQUEST'),
    0,
  ]);
});
