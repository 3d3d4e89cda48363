import { MethodOptions_IdempotencyLevel as IdempotencyLevel } from '@bufbuild/protobuf/wkt';
import { GatewayFixture, topic } from '../testing/gateway-fixture';

/** Calls every method, and returns the names of those that read-only mode rejected. */
async function rejectedMethods(keys: Record<string, string>, request = {}) {
  const fixture = new GatewayFixture(keys);
  fixture.log.commit(topic('orders', 1, [1]));
  await fixture.pollReadiness(2);
  const rejected: string[] = [];
  const note = (name: string, error: { readonly code: string; readonly message: string } | undefined): void => {
    if (error?.code === 'POLICY_VIOLATION' && error.message.includes('admin.read.only')) rejected.push(name);
  };
  for (const { method } of fixture.gateway.methods)
    note(method.name, (await fixture.call(`${method.parent.name}/${method.name}`, request)).failure);
  for (const { method } of fixture.gateway.streams) {
    const stream = fixture.stream(`${method.parent.name}/${method.name}`, request);
    await fixture.time.advance(1);
    note(method.name, stream.outcome?.ok === false ? stream.outcome.error : undefined);
  }
  return { rejected, all: [...fixture.gateway.methods, ...fixture.gateway.streams].map(({ method }) => method) };
}

it.each([{}, { validateOnly: true }])('rejects exactly the methods with side effects, given %j', async (request) => {
  const { rejected, all } = await rejectedMethods({ 'admin.read.only': 'true' }, request);
  const writes = all.filter(({ idempotency }) => idempotency !== IdempotencyLevel.NO_SIDE_EFFECTS);
  expect(rejected).toEqual(writes.map(({ name }) => name));
  expect(rejected).toEqual(expect.arrayContaining(['ProduceRecords', 'SetLogLevel', 'VerifyTopic']));
  // A write that is declared NO_SIDE_EFFECTS by mistake would bypass read-only mode and the audit log.
  const reads = /^(Get|List|Watch|Search|Tail|Find|Explain|Plan|Check)[A-Z]/;
  expect(rejected).toEqual(all.map(({ name }) => name).filter((name) => !reads.test(name)));
});

it('rejects no method by default', async () => {
  expect((await rejectedMethods({})).rejected).toEqual([]);
});

it('reports read-only mode and the URLs of traces and of the manual to a caller without ACLs, also after the quorum is lost', async () => {
  const traceUrlTemplate = 'https://jaeger.example/trace/{trace_id}';
  const docsUrl = 'https://docs.example/milena/';
  const fixture = new GatewayFixture({
    'authorizer.class.name': 'any',
    'admin.read.only': 'true',
    'admin.docs.url': docsUrl,
    'admin.trace.url.template': traceUrlTemplate,
  });
  await fixture.pollReadiness(2);
  fixture.isControllerUp = false;
  expect(await fixture.call('UserService/GetCaller')).toMatchObject({ readOnly: true, traceUrlTemplate, docsUrl });
});

it.each([
  'javascript:alert(1)//{trace_id}',
  '//jaeger/{trace_id}',
  'http://jaeger/trace',
  'http://{trace_id}.example/',
  'http://user:secret@jaeger/{trace_id}',
])('rejects the trace URL template %s', (template) => {
  expect(() => new GatewayFixture({ 'admin.trace.url.template': template })).toThrow();
});

it.each(['javascript:alert(1)', '//docs.example', 'http://user:secret@docs.example/', 'http://docs.example/?page='])(
  'rejects the documentation URL %s',
  (url) => {
    expect(() => new GatewayFixture({ 'admin.docs.url': url })).toThrow();
  },
);
