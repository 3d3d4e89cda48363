import { create } from '@bufbuild/protobuf';
import { ConfigAlteration_Operation as ConfigOperation } from '@milena/proto/admin/config';
import { TopicService } from '@milena/proto/admin/topic';
import { withoutSecrets } from '@milena/security';
import { configChanges } from './config-changes';

const schema = TopicService.method.updateTopicConfigs.input;

it('combines set, delete and alterations', () => {
  const alterations = [{ key: 'c', operation: ConfigOperation.APPEND, value: '3' }];
  expect(configChanges(create(schema, { set: { a: '1' }, delete: ['b'], alterations }))).toEqual([
    { name: 'a', operation: 'SET', value: '1' },
    { name: 'b', operation: 'DELETE', value: undefined },
    { name: 'c', operation: 'APPEND', value: '3' },
  ]);
});

it('audits the keys of set, but not its values', () => {
  const audited = withoutSecrets(create(schema, { set: { 'ssl.key.password': 'secret' } }));
  expect(audited).toMatchObject({ set: ['ssl.key.password'] });
});
