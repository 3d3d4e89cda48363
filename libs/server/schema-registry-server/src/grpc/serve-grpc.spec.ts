import { fromBinary, fromJson, toBinary, toJson, type JsonObject } from '@bufbuild/protobuf';
import { registryRpcs } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { UnaryHandler } from '@milena/platform';
import { SchemaService } from '@milena/proto/admin/schema';
import { Access, AclIndex } from '@milena/security';
import { RegistryFixture } from '../testing/registry-fixture';
import { serveGrpc } from './serve-grpc';

const ALICE = { peer: '10.0.0.1:1', principal: 'User:alice' };

function start(fixture = new RegistryFixture(), options: Parameters<RegistryFixture['start']>[0] = {}) {
  const { server } = fixture.start(options);
  const handlers = new Map<string, UnaryHandler>();
  const status = () => ({ notReadyReason: '', topic: '_schemas', replicationFactor: 3 });
  const host = { unary: (path: string, handler: UnaryHandler) => void handlers.set(path, handler), stream() {} };
  serveGrpc({ host, server, status });
  const send = (path: string, bytes: Uint8Array) => fixture.time.resolve(handlers.get(path)!(bytes, ALICE));
  async function call(name: keyof typeof SchemaService.method, request: JsonObject = {}): Promise<JsonObject> {
    const { input, output, name: method } = SchemaService.methods.find(({ localName }) => localName === name)!;
    const response = await send(`/${SchemaService.typeName}/${method}`, toBinary(input, fromJson(input, request)));
    if (!response.ok) return { error: `${response.error.code}: ${response.error.message}` };
    return toJson(output, fromBinary(output, response.value)) as JsonObject;
  }
  const register = (subject: string, fields: object) =>
    call('registerSchema', { name: `subjects/${subject}`, schema: { text: JSON.stringify(fields) } });
  return { fixture, server, send, call, register };
}

it('shows and changes nothing through any method for a caller without ACLs', async () => {
  const { fixture, register } = start();
  await register('a', {});
  const rules = { acls: new AclIndex([]), superUsers: [], allowsWithoutAcl: false, isSchemasTopic: () => false };
  const caller = { principal: ALICE.principal, host: '10.0.0.1' };
  const { call } = start(fixture, { access: (_, api) => success(new Access({ rules, caller, api, audit() {} })) });
  const name = 'subjects/a';
  const fields = { name, parent: name, schemaId: 1, schema: { text: '{}' }, mode: 'SUBJECT_MODE_READONLY' };
  const others: Record<string, JsonObject> = {};
  for (const { localName, input } of Object.values(SchemaService.method)) {
    const request = Object.fromEntries(
      Object.entries(fields).filter(([field]) => input.fields.some((each) => each.localName === field)),
    );
    const response = await call(localName as Parameters<typeof call>[0], request);
    if (!/is not authorized|has READ on none/.test(JSON.stringify(response))) others[localName] = response;
  }
  expect(others).toEqual({ listSubjects: { totalSize: 0 } });
  expect(fixture.records).toHaveLength(1);
});

it('returns a schema by its id or by its GUID, but needs one of them', async () => {
  const { call, register } = start();
  await register('a', {});
  const byGuid = await call('getSchema', { schemaGuid: '99914b93-2bd3-7a50-b983-c5e7c90ae93b' });
  expect(byGuid).toMatchObject({ schema: { text: '{}' }, versions: [{ schemaId: 1 }] });
  expect((await call('getSchema'))['error']).toContain('exactly one of');
});

it('pages through versions from the newest, in numeric order', async () => {
  const { call, register } = start();
  for (let version = 1; version <= 11; version++) await register('a/b', { [`field${version}`]: 0 });
  const request = { parent: 'subjects/a/b', pageSize: 2 };
  const first = await call('listSubjectVersions', request);
  expect(first).toMatchObject({ versions: [{ version: 11 }, { version: 10 }], totalSize: 11 });
  const pageToken = first['nextPageToken']!;
  expect(await call('listSubjectVersions', { ...request, pageToken })).toMatchObject({
    versions: [{ version: 9 }, { version: 8 }],
  });
  expect((await call('listSubjectVersions', { ...request, pageToken, showDeleted: true }))['error']).toContain(
    'page_token',
  );
});

it('describes a subject by its live versions, or else by its soft-deleted ones', async () => {
  const { call, register } = start();
  for (const subject of ['live', 'gone']) for (const field of ['a', 'b']) await register(subject, { [field]: 0 });
  await call('deleteSubject', { name: 'subjects/live', version: 2 });
  await call('deleteSubject', { name: 'subjects/gone' });
  expect((await call('listSubjects', { showDeleted: true, orderBy: 'version_count' }))['subjects']).toMatchObject([
    { name: 'subjects/live', versionCount: 1, latest: { version: 1 } },
    { name: 'subjects/gone', versionCount: 2, latest: { version: 2, deleted: true } },
  ]);
  expect(await call('listSubjects')).toMatchObject({ totalSize: 1 });
});

it('reports whether a setting is inherited, and removes one with the unspecified value', async () => {
  const { call } = start();
  const name = 'subjects/a';
  const update = async (request: JsonObject) => (await call('updateSubjectConfig', request))['config'];
  await update({ name, mode: 'SUBJECT_MODE_READWRITE' });
  const mode = 'SUBJECT_MODE_READWRITE';
  const full = 'COMPATIBILITY_LEVEL_FULL';
  expect(await update({ name, compatibilityLevel: full })).toEqual({ compatibilityLevel: full, mode });
  expect(await update({ name, compatibilityLevel: 'COMPATIBILITY_LEVEL_UNSPECIFIED' })).toEqual({
    compatibilityLevel: 'COMPATIBILITY_LEVEL_BACKWARD',
    compatibilityLevelInherited: true,
    mode,
  });
  await update({ mode: 'SUBJECT_MODE_READONLY_OVERRIDE' });
  expect(await call('getSubjectConfig', { name })).toMatchObject({
    config: { mode: 'SUBJECT_MODE_READONLY_OVERRIDE', modeInherited: true },
  });
});

it('acts as the principal of a forwarded call, and not as the gateway', async () => {
  const { fixture, send } = start();
  const { input } = SchemaService.method.registerSchema;
  const request = toBinary(input, fromJson(input, { name: 'subjects/a', schema: { text: '{}' } }));
  const user = { principal: 'User:bob', remoteAddress: '10.0.0.2:2' };
  const forward = (method: string) =>
    send(registryRpcs.forward.method, registryRpcs.forward.encodeRequest({ ...user, method, request }));
  await forward('RegisterSchema');
  expect(fixture.audited).toMatchObject([user]);
  expect(await forward('constructor')).toMatchObject({ error: { code: 'UNSUPPORTED_VERSION' } });
});

it.each([
  ['at the top', Buffer.alloc(20_000, Buffer.from([0x12, 0]))],
  [
    'in the schema',
    Buffer.concat([Buffer.from([0x12, 0xa0, 0x9c, 0x01]), Buffer.alloc(20_000, Buffer.from([0x1a, 0]))]),
  ],
])('rejects a request with 10,000 empty fields %s before it decodes them', async (_, bytes) => {
  const response = await start().send(`/${SchemaService.typeName}/RegisterSchema`, bytes);
  expect(response).toMatchObject({ error: { message: 'RegisterSchemaRequest has more than 5000 fields' } });
});

it('rejects fields that are hidden from the count in a boolean with the wire type of a string', async () => {
  const bytes = Buffer.concat([Buffer.from([0x1a, 0xa0, 0x9c, 0x01]), Buffer.alloc(20_000, Buffer.from([0x12, 0]))]);
  const response = await start().send(`/${SchemaService.typeName}/RegisterSchema`, bytes);
  expect(response).toMatchObject({ error: { message: expect.stringContaining('field 3 has wire type 2') as string } });
});

it('reports a malformed record until a tombstone with its key follows', async () => {
  const { fixture, server, call } = start();
  const skippedAfter = async (key: string, value: Buffer | null) => {
    fixture.records.push({ key: Buffer.from(key), value });
    await call('listSubjects');
    return server.topicStatus().skippedRecords.map(({ offset }) => offset);
  };
  expect(await skippedAfter('order-1', Buffer.from('x'))).toEqual([0]);
  expect(await skippedAfter('order-2', Buffer.from('x'))).toEqual([0, 1]);
  expect(await skippedAfter('order-1', null)).toEqual([1]);
});

it.each([false, true])(
  'reports a finding of the strict check as a warning, unless that is enforced: %s',
  async (isStrict) => {
    const { call, register } = start(new RegistryFixture(), { isStrict });
    await register('a', {});
    const findings = [expect.stringContaining('RISK: may fail')];
    const checked = await call('checkCompatibility', { name: 'subjects/a', schema: { text: '{"risky":0}' } });
    expect(checked).toMatchObject(
      isStrict ? { compatible: false, reasons: findings } : { compatible: true, warnings: findings },
    );
    expect(await register('a', { risky: 0 })).toMatchObject(
      isStrict ? { error: findings[0] } : { created: true, warnings: findings },
    );
  },
);
