import { ALL_ACLS, numberedAcl, type Acl } from '@milena/metadata';
import { Scenario } from '../testing/scenario';
import { alterAcls, type AlterAclsRequest } from './alter-acls';

const reads = (resourceName: string): Acl => ({
  resourceType: 'TOPIC',
  resourceName,
  patternType: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
});

const onSubject: Acl = { ...reads('a'), resourceType: 'SUBJECT' };

function alter(scenario: Scenario, change: Partial<AlterAclsRequest>) {
  const request = { principal: 'User:admin', deletions: [], creations: [], timeoutMs: 1000, ...change };
  const { deleted } = scenario.commit(alterAcls(scenario.image, request));
  return deleted.ok ? deleted.value : deleted.error.code;
}

describe('alterAcls', () => {
  it('stores a repeatedly created ACL once, so that one deletion removes it', () => {
    const scenario = new Scenario();
    alter(scenario, { creations: ['a', 'a', 'b'].map(reads) });
    alter(scenario, { creations: [reads('a')] });
    expect(alter(scenario, { deletions: [{ ...ALL_ACLS, resourceName: 'a' }] })).toEqual([reads('a')]);
    expect([...scenario.image.acls.values()]).toEqual([reads('b')]);
  });

  it('rejects the entire request if it exceeds a limit', () => {
    const scenario = new Scenario();
    expect(alter(scenario, { creations: Array.from({ length: 10_001 }, (_, at) => reads(`${at}`)) })).toBe(
      'POLICY_VIOLATION',
    );
    expect(scenario.image.acls.size).toBe(0);
  });

  it('accepts every kind of ACL in a cluster whose acl.version was never raised', () => {
    const scenario = new Scenario({}, { elr: false });
    expect(scenario.image.featureLevel('acl.version')).toBe(0);
    expect(alter(scenario, { creations: [{ ...reads('a'), host: '10.0.0.0/8' }, onSubject] })).toEqual([]);
    expect(scenario.image.acls.size).toBe(2);
  });

  it('accepts in ZooKeeper mode only what the znodes of Kafka 3.9 can hold', () => {
    const scenario = new Scenario({}, { elr: false });
    scenario.append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 0 }]);
    for (const acl of [
      ...['a/b', '..', 'a\n', '\u{1f600}'].map(reads),
      { ...reads('a'), host: '10.0.0.0/8' },
      onSubject,
    ])
      expect(alter(scenario, { creations: [acl] })).toBe('INVALID_REQUEST');
    expect(alter(scenario, { creations: ['*', 'é .'].map(reads) })).toEqual([]);
  });

  it('deletes the ACL of a subject only by a filter that names its resource type', () => {
    const scenario = new Scenario();
    alter(scenario, { creations: [onSubject, reads('a')] });
    expect(alter(scenario, { deletions: [ALL_ACLS] })).toEqual([reads('a')]);
    expect(alter(scenario, { deletions: [numberedAcl(onSubject)] })).toEqual([onSubject]);
  });

  it('compares the host of a filter as text, not as a range', () => {
    const scenario = new Scenario();
    const creations = ['10.0.0.0/8', '10.0.0.0/16', '10.0.0.1'].map((host) => ({ ...reads('a'), host }));
    alter(scenario, { creations });
    expect(alter(scenario, { deletions: [{ ...ALL_ACLS, host: '10.0.0.0/8' }] })).toEqual([creations[0]]);
  });
});
