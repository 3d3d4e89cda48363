import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { GetCallerResponseSchema } from '@milena/proto/admin/user';
import { mayPerform } from './permissions';

const caller = (fields: MessageInitShape<typeof GetCallerResponseSchema> = {}) =>
  create(GetCallerResponseSchema, {
    authorizerEnabled: true,
    permissions: [
      { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL', operations: ['READ'] },
      { resourceType: 'TOPIC', resourceName: 'logs-', patternType: 'PREFIXED', operations: ['WRITE'] },
      { resourceType: 'GROUP', resourceName: '*', patternType: 'LITERAL', operations: ['DESCRIBE'] },
    ],
    ...fields,
  });

describe('mayPerform', () => {
  it.each([
    ['READ', 'TOPIC', 'orders', true],
    ['READ', 'TOPIC', 'orders-2', false],
    ['READ', 'GROUP', 'orders', false],
    ['WRITE', 'TOPIC', 'orders', false],
    ['WRITE', 'TOPIC', 'logs-eu', true],
    ['WRITE', 'TOPIC', undefined, true],
    ['DELETE', 'TOPIC', undefined, false],
    ['DESCRIBE', 'GROUP', 'any', true],
    ['DESCRIBE', 'CLUSTER', undefined, false],
  ] as const)('%s on %s %s is %s', (operation, type, name, expected) =>
    expect(mayPerform(caller(), operation, type, name)).toBe(expected),
  );

  it.each([{ authorizerEnabled: false }, { superUser: true }, { allowedWithoutAcl: true }, { nextPageToken: 'more' }])(
    'leaves the decision to the gateway with %j',
    (fields) => expect(mayPerform(caller(fields), 'DELETE', 'TOPIC', 'other')).toBe(true),
  );
});
