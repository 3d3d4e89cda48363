import { failure } from '@milena/model';
import { RegistryFixture } from '../testing/registry-fixture';

const REGISTER = 'POST /subjects/a/versions';

function setUp() {
  const fixture = new RegistryFixture();
  return { fixture, first: fixture.start(), second: fixture.start() };
}

describe('changes', () => {
  it('get different ids on two instances, and are not parsed again after a conflict', async () => {
    const { fixture, first, second } = setUp();
    const sent = [first.send(REGISTER, { x: 0 }), second.send('POST /subjects/b/versions', { y: 0 })];
    expect(await fixture.time.resolve(Promise.all(sent))).toEqual(['200 {"id":1}', '200 {"id":2}']);
    expect(fixture.engineCalls).toBe(2);
  });

  it('are checked against a version that another instance adds while the engine works', async () => {
    const { fixture, first, second } = setUp();
    const slow = first.send(REGISTER, { x: 1, slow: 100 });
    expect(await second.call(REGISTER, { y: 0 })).toBe('200 {"id":1}');
    expect(await fixture.time.resolve(slow)).toMatch(/^409 .*MISSING at \/x/);
  });

  it('of other subjects do not wait for a slow schema', async () => {
    const { fixture, first } = setUp();
    const slow = first.send(REGISTER, { slow: 5000 });
    expect(await first.call('POST /subjects/b/versions', { y: 0 })).toBe('200 {"id":1}');
    expect(await fixture.time.resolve(slow)).toBe('200 {"id":2}');
  });

  it('of one subject need engine calls in proportion to their number', async () => {
    const { fixture, first } = setUp();
    const sent = Array.from({ length: 50 }, (_, index) => first.send(REGISTER, { [`f${index}`]: 0 }));
    expect(new Set(await fixture.time.resolve(Promise.all(sent))).size).toBe(50);
    expect(fixture.engineCalls).toBeLessThanOrEqual(150);
  });

  it.each(['lost-response', 'lost-request'] as const)('are applied once after a %s', async (fault) => {
    const { fixture, first } = setUp();
    fixture.faults.push(fault);
    expect(await first.call(REGISTER, { x: 0 })).toBe('200 {"id":1}');
    await first.call(REGISTER, { y: 0 });
    await first.call(REGISTER, { z: 0 });
    fixture.faults.push(fault);
    expect(await first.call('DELETE /subjects/a/versions/latest')).toBe('200 3');
    fixture.faults.push(fault);
    expect(await first.call('DELETE /subjects/a')).toBe('200 [1,2]');
    expect(fixture.records).toHaveLength(5);
  });

  it("do not take another instance's batch at their offset for their own", async () => {
    const { fixture, first, second } = setUp();
    fixture.faults.push('lost-request');
    const sent = [first.send(REGISTER, { x: 0 }), second.send(REGISTER, { y: 0 })];
    expect(await fixture.time.resolve(Promise.all(sent))).toEqual(['200 {"id":2}', '200 {"id":1}']);
  });

  it('report an outcome that stays unknown as such', async () => {
    const { fixture, first } = setUp();
    fixture.faults.push('lost-response');
    const sent = first.send(REGISTER, { x: 0 });
    await fixture.time.runUntil(() => fixture.records.length === 1);
    fixture.isBrokerDown = true;
    expect(await fixture.time.resolve(sent)).toMatch(/^500 .*50002.*may or may not be applied/);
  });

  it.each([
    ['NOT_ENOUGH_REPLICAS', /^200/],
    ['MESSAGE_TOO_LARGE', /^422 .*42209/],
    ['INVALID_CONFIG', /^500 .*50001.*the cause/],
  ] as const)('handle %s from the log', async (code, expected) => {
    const { fixture, first } = setUp();
    fixture.faults.push(failure(code, 'the cause'));
    expect(await first.call(REGISTER, { x: 0 })).toMatch(expected);
  });

  it('name the cause if the log rejects them until their deadline', async () => {
    const { fixture, first } = setUp();
    fixture.faults.push(...Array.from({ length: 1000 }, () => failure('NOT_ENOUGH_REPLICAS', 'the cause')));
    expect(await first.call(REGISTER, { x: 0 })).toMatch(/^500 .*50002.*the cause/);
  });

  it('are rejected while too many are in progress, but neither a known schema nor the change of another user is', async () => {
    const { fixture, first } = setUp();
    await first.call(REGISTER, { x: 0 });
    for (let count = 0; count < 1024; count++) void first.send(REGISTER, { slow: 1000 });
    await fixture.time.advance(10);
    expect(await first.call(REGISTER, { y: 0 })).toMatch(/^429/);
    expect(await first.call(REGISTER, { x: 0 })).toBe('200 {"id":1}');
    const request = { method: 'POST', url: '/subjects/b/versions', headers: {}, body: '{"schema":"{}"}' };
    const response = first.server.handleRest(request, { principal: 'User:bob', remoteAddress: '10.0.0.2:1' });
    expect(await fixture.time.resolve(response)).toMatchObject({ status: 200 });
  });

  it('use the engine as their principal', async () => {
    const fixture = new RegistryFixture();
    await fixture.start().call(REGISTER, { x: 0 });
    expect([...fixture.enginePrincipals]).toEqual(['User:alice']);
  });

  it('are audited if they have an effect, and rejected if the audit budget is used up', async () => {
    const { fixture, first } = setUp();
    await first.call(REGISTER, { x: 0 });
    await first.call(REGISTER, { x: 0 });
    expect(await fixture.start({ admitChange: () => false }).call('DELETE /subjects/a')).toMatch(/^429/);
    expect(fixture.records).toHaveLength(1);
    expect(fixture.audited).toMatchObject([
      { event: 'change', principal: 'User:alice', api: 'RegisterSchema', request: { subject: 'a', id: 1 }, errors: [] },
    ]);
  });

  it("continue the caller's trace", async () => {
    const { fixture, first } = setUp();
    await first.call(REGISTER, { x: 0 }, { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01` });
    const root = fixture.tracer.spans[0]!;
    expect(root.traceId).toBe('a'.repeat(32));
    expect(fixture.tracer.outline(root)).toEqual([
      'POST /subjects/{subject}/versions',
      '  catch up',
      '  parse schema',
      '  append',
    ]);
  });

  it('are rejected with a content type that a web page could send', async () => {
    expect(await setUp().first.call(REGISTER, { x: 0 }, { 'content-type': 'text/plain' })).toMatch(/^415/);
  });
});

describe('lookups', () => {
  it('find known schemas while the brokers are down, and never report an unverified miss', async () => {
    const { fixture, first, second } = setUp();
    await first.call(REGISTER, { x: 0 });
    fixture.isBrokerDown = true;
    expect(await first.call('GET /schemas/ids/1')).toMatch(/^200/);
    expect(await first.call('GET /subjects/a/versions/1')).toMatch(/^200/);
    expect(await first.call('POST /subjects/a', { x: 0 })).toMatch(/^200/);
    expect(await first.call('GET /subjects/a/versions/latest')).toMatch(/^503/);
    expect(await first.call('GET /schemas')).toMatch(/^503/);
    expect(await first.call('GET /schemas?stale=true')).toMatch(/^200 .*"id":1/);
    expect(await second.call('GET /schemas/ids/1')).toMatch(/^503/);
    expect(await fixture.time.resolve(second.server.schemaIds(['a']))).toMatchObject({ ok: false });
  });

  it('count a soft-deleted version as registered for its subject', async () => {
    const { fixture, first, second } = setUp();
    await first.call(REGISTER, { x: 0 });
    await first.call('POST /subjects/b/versions', { y: 0 });
    await first.call('DELETE /subjects/a');
    const ids = await fixture.time.resolve(second.server.schemaIds(['a', 'b', 'c']));
    expect(ids).toMatchObject({ ok: true, value: [{ ids: [1] }, { ids: [2] }, { ids: [] }] });
  });

  it('list the schemas whose subjects are named after their records', async () => {
    const { fixture, first, second } = setUp();
    const idsOf = (...subjects: string[]) => fixture.time.resolve(second.server.schemaIds(subjects));
    await first.call('POST /subjects/A/versions', { name: 'A' });
    await first.call('POST /subjects/t-value/versions', { name: 'B' });
    await first.call('POST /subjects/t-eu-C/versions', { name: 'C' });
    expect(await idsOf('<record name>', 't-<record name>')).toMatchObject({ value: [{ ids: [1] }, { ids: [] }] });
    await first.call('POST /subjects/t-B/versions', { name: 'B' });
    expect(await idsOf('t-<record name>')).toMatchObject({ value: [{ ids: [2], guids: [expect.any(String)] }] });
  });

  it('skip a malformed record with a warning', async () => {
    const { fixture, first } = setUp();
    fixture.records.push({ key: Buffer.from('junk'), value: null });
    expect(await first.call('GET /subjects')).toBe('200 []');
    expect(fixture.logger.lines).toMatchObject([
      { level: 'warn', facts: { offset: 0, key: 'junk', reason: 'malformed' } },
    ]);
  });
});
