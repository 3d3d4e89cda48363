import { failure, success } from '@milena/model';
import { Access, AclIndex, type Operation } from '@milena/security';
import { ROUTES } from '../rest/routes';
import { RegistryFixture } from '../testing/registry-fixture';

const SCHEMA = '{"schema":"{}"}';
const SCHEMA_GUID = '99914b93-2bd3-7a50-b983-c5e7c90ae93b';
const OPERATIONS = ['READ', 'WRITE', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'] as const;

/** Subject `a` has schema 1, and `secret` has schemas 1 and 2. A grant without a subject is on the cluster. */
async function asAlice(...grants: (readonly [Operation, subject?: string])[]) {
  const fixture = new RegistryFixture();
  const admin = fixture.start();
  await admin.call('POST /subjects/a/versions', {});
  await admin.call('POST /subjects/secret/versions', {});
  const references = [{ name: 'A', subject: 'a', version: 1 }];
  await admin.call('POST /subjects/secret/versions', JSON.stringify({ schema: '{"x":0}', references }));
  const acls = new AclIndex(
    grants.map(([operation, subject]) => ({
      resourceType: subject === undefined ? 'CLUSTER' : 'SUBJECT',
      resourceName: subject ?? 'kafka-cluster',
      patternType: 'LITERAL',
      principal: 'User:alice',
      host: '*',
      operation,
      permissionType: 'ALLOW',
    })),
  );
  const rules = { acls, superUsers: [], allowsWithoutAcl: false, isSchemasTopic: () => false };
  const denials: unknown[] = [];
  const { call } = fixture.start({
    access: ({ principal }, api) =>
      success(
        new Access({ rules, caller: { principal, host: '10.0.0.1' }, api, audit: (each) => void denials.push(each) }),
      ),
  });
  return { call, denials, records: fixture.records };
}

describe('authorization', () => {
  it.each([
    ['GET /subjects/a/versions', '', 'READ WRITE DELETE DESCRIBE'],
    ['GET /subjects/a/versions/1/referencedby', '', 'READ WRITE DELETE DESCRIBE'],
    ['GET /subjects/a/versions/1', '', 'READ'],
    ['GET /schemas/ids/1', '', 'READ'],
    ['GET /schemas/ids/1/versions', '', 'READ'],
    [`GET /schemas/guids/${SCHEMA_GUID}`, '', 'READ'],
    ['POST /subjects/a', SCHEMA, 'READ'],
    ['POST /compatibility/subjects/a/versions', SCHEMA, 'READ'],
    ['POST /subjects/a/versions', SCHEMA, 'WRITE'],
    ['DELETE /subjects/secret', '', 'DELETE'],
    ['GET /config/a?defaultToGlobal=true', '', OPERATIONS.join(' ')],
    ['PUT /config/a', '{"compatibility":"NONE"}', 'ALTER_CONFIGS'],
    ['PUT /mode/a', '{"mode":"READONLY"}', 'ALTER_CONFIGS'],
    ['PUT /mode/a?force=true', '{"mode":"IMPORT"}', ''],
    ['GET /config', '', ''],
    ['PUT /config', '{"compatibility":"NONE"}', ''],
    ['DELETE /mode', '', ''],
  ])('of %s %s needs one of [%s] on the subject', async (line, body, expected) => {
    const allowed: string[] = [];
    for (const operation of OPERATIONS) {
      const { call, denials } = await asAlice([operation, line.includes('secret') ? 'secret' : 'a']);
      const isAllowed = (await call(line, body)).startsWith('200');
      if (isAllowed) allowed.push(operation);
      expect(denials).toHaveLength(isAllowed ? 0 : 1);
    }
    expect(allowed.join(' ')).toBe(expected);
  });

  it('covers every route: without an ACL, only these succeed, and none changes anything', async () => {
    const { call, records } = await asAlice();
    const recordCount = records.length;
    const body = '{"schema":"{}","compatibility":"NONE","mode":"READONLY"}';
    const others: Record<string, string> = {};
    for (const route of Object.keys(ROUTES)) {
      const response = await call(
        route
          .replace('{subject}', 'a')
          .replace('{guid}', SCHEMA_GUID)
          .replace(/\{\w+\}/g, '1'),
        body,
      );
      if (!/^403 |^404 .* has READ on none of its subjects/.test(response)) others[route] = response;
    }
    const open = expect.stringMatching(/^200/);
    expect(others).toEqual({
      'GET /': '200 {}',
      'GET /contexts': '200 ["."]',
      'GET /schemas': '200 []',
      'GET /schemas/types': open,
      'GET /subjects': '200 []',
      'GET /v1/metadata/id': open,
      'GET /v1/metadata/version': open,
    });
    expect(records).toHaveLength(recordCount);
  });

  it('names the ids that prevent a deletion only if the caller may describe their subjects', async () => {
    const deletion = async (...grants: Parameters<typeof asAlice>) =>
      (await asAlice(['DELETE', 'a'], ...grants)).call('DELETE /subjects/a');
    expect(await deletion()).toMatch(/^422 .*subject 'a'\. They are in subjects that you may not describe\."/);
    expect(await deletion(['DESCRIBE', 'secret'])).toContain('with the ids 2.');
  });

  it('of the global settings and of IMPORT needs the cluster', async () => {
    const { call } = await asAlice(['ALTER_CONFIGS'], ['ALTER_CONFIGS', 'new']);
    expect(await call('PUT /config', '{"compatibility":"NONE"}')).toMatch(/^200/);
    expect(await call('GET /mode')).toMatch(/^200/);
    expect(await call('PUT /mode/new', '{"mode":"IMPORT"}')).toMatch(/^200/);
  });

  it('filters lists', async () => {
    const { call } = await asAlice(['READ', 'a']);
    expect(await call('GET /subjects')).toBe('200 ["a"]');
    expect(await call('GET /schemas/ids/1/subjects')).toBe('200 ["a"]');
    expect(await call('GET /subjects/a/versions/1/referencedby')).toBe('200 []');
    expect(await (await asAlice(['DESCRIBE', '*'])).call('GET /schemas')).toBe('200 []');
  });

  it('does not reveal whether a subject, an id or a reference exists', async () => {
    const { call } = await asAlice(['READ', 'a'], ['WRITE', 'a']);
    const referencing = (subject: string) =>
      JSON.stringify({ schema: '{}', references: [{ name: 'S', subject, version: 1 }] });
    const existing = [
      await call('GET /subjects/secret/versions/1'),
      await call('POST /subjects/a/versions', referencing('secret')),
      await call('GET /schemas/ids/2'),
    ];
    const absent = [
      await call('GET /subjects/absent/versions/1'),
      await call('POST /subjects/a/versions', referencing('absent')),
      await call('GET /schemas/ids/9'),
    ];
    expect(existing.map((each) => each.slice(0, 3))).toEqual(['403', '403', '404']);
    expect(existing.map((each) => each.replace('secret', 'absent').replace('Schema 2', 'Schema 9'))).toEqual(absent);
  });

  it('compares with a version only if the caller may read what that version references', async () => {
    const { call } = await asAlice(['READ', 'secret'], ['WRITE', 'secret']);
    const denied = /^403 .* READ on subject 'a'/;
    expect(await call('POST /compatibility/subjects/secret/versions/2?verbose=true', { y: 1 })).toMatch(denied);
    expect(await call('POST /subjects/secret/versions', { y: 1 })).toMatch(denied);
  });

  it('fails while the ACLs are unknown', async () => {
    const { call } = new RegistryFixture().start({ access: () => failure('BROKER_NOT_AVAILABLE', 'not caught up') });
    expect(await call('GET /subjects')).toMatch(/^503/);
  });
});
