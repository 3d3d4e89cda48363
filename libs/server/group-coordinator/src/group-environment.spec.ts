import type { BrokerConfig } from '@milena/broker-lifecycle';
import { createDelta, emptyImage, type MetadataRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import { GroupEnvironment } from './group-environment';

it('has regular expressions resolved again after a change of ACLs, but not after other changes', () => {
  let image = emptyImage;
  const environment = new GroupEnvironment({} as BrokerConfig, () => image);
  const isRelevant = (record: MetadataRecord): boolean => {
    const at = offset(environment.topics().version + 1);
    const delta = createDelta(image);
    delta.replay(record, at, 1);
    image = delta.apply();
    environment.apply(delta);
    return environment.topics().lastChangeVersion === at;
  };
  expect(isRelevant({ type: 'ClientQuotaRecord', entity: { user: 'a' }, key: 'producer_byte_rate', value: 1 })).toBe(
    false,
  );
  const resource = { resourceType: 'TOPIC', resourceName: 't', patternType: 'LITERAL' } as const;
  const entry = { principal: 'User:a', host: '*', operation: 'DESCRIBE', permissionType: 'DENY' } as const;
  expect(isRelevant({ type: 'AccessControlEntryRecord', ...resource, ...entry })).toBe(true);
});
