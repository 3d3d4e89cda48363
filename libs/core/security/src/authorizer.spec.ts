import { resolveServerConfig } from '@milena/config-schema';
import { createDelta, emptyImage, type MetadataRecord, type ZkMigrationState } from '@milena/metadata';
import { offset, ZERO_UUID } from '@milena/model';
import { Authorizer } from './authorizer';
import { REGISTRY_PRINCIPAL } from './registry-access';

function createAuthorizer(): Authorizer {
  const entries = Object.entries({
    'process.roles': 'controller',
    'node.id': '101',
    'controller.listener.names': 'CONTROLLER',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'super.users': 'User:root',
  });
  const resolved = resolveServerConfig(
    entries.map(([key, text]) => ({ key, text, origin: { source: 'file', place: 'test' } })),
  );
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return new Authorizer(resolved.config, () => undefined);
}

describe('Authorizer', () => {
  it('lets a schema registry use its topic and nothing else, even where everyone else is allowed', () => {
    const access = createAuthorizer().access(
      emptyImage,
      { principal: REGISTRY_PRINCIPAL, remoteAddress: 'a:1' },
      'test',
    );
    expect(access.allowedOperations('TOPIC', '_schemas').join()).toBe(
      'READ,WRITE,CREATE,DESCRIBE,DESCRIBE_CONFIGS,ALTER_CONFIGS',
    );
    expect(access.allowedOperations('TOPIC', '_schemas2')).toEqual([]);
    expect(access.allowedOperations('GROUP', '_schemas')).toEqual([]);
    expect(access.allowedOperations('CLUSTER')).toEqual([]);
  });

  it("does not let an ACL on the topic * read or change a schema registry's topic", () => {
    const authorizer = createAuthorizer();
    let image = emptyImage;
    const allowedAfter = (record: MetadataRecord, topic = '_schemas') => {
      const delta = createDelta(image);
      delta.replay(record, offset(image.provenance.offset + 1), 1);
      image = delta.apply();
      const access = authorizer.access(image, { principal: 'User:alice', remoteAddress: 'a:1' }, 'test');
      return access.allowedOperations('TOPIC', topic).join();
    };
    const topic = { resourceType: 'TOPIC', resourceName: '_schemas' } as const;
    const acl = {
      ...topic,
      type: 'AccessControlEntryRecord',
      patternType: 'LITERAL',
      principal: 'User:alice',
      host: '*',
      permissionType: 'ALLOW',
    } as const;
    const all = allowedAfter({ ...acl, resourceName: '*', operation: 'ALL' });
    const marker = { ...topic, type: 'ConfigRecord', name: 'schema.registry.topic.protected', value: 'true' } as const;
    expect(allowedAfter(marker)).toBe('DESCRIBE,DESCRIBE_CONFIGS');
    expect(allowedAfter(marker, 'orders')).toBe(all);
    expect(allowedAfter({ ...acl, operation: 'READ' })).toBe('READ,DESCRIBE,DESCRIBE_CONFIGS');
    expect(allowedAfter({ ...acl, resourceName: '*', operation: 'READ', permissionType: 'DENY' })).not.toMatch(/READ/);
  });

  it('CVE-2024-27309: admits only super users while the ACLs are only in ZooKeeper', () => {
    const authorizer = createAuthorizer();
    const admitted = (state: ZkMigrationState) => {
      const delta = createDelta(emptyImage);
      delta.replay({ type: 'ZkMigrationStateRecord', state, migrationId: ZERO_UUID }, offset(0), 1);
      const image = delta.apply();
      return ['User:root', 'User:alice'].filter((principal) =>
        authorizer.access(image, { principal, remoteAddress: '10.0.0.1:1' }, 'test').may('ALTER', 'CLUSTER'),
      );
    };
    expect(admitted('PRE_MIGRATION')).toEqual(['User:root']);
    expect(admitted('MIGRATION')).toEqual(['User:root', 'User:alice']);
    expect(admitted('ROLLED_BACK')).toEqual(['User:root']);
  });
});
