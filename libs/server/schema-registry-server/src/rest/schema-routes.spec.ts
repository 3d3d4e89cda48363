import { RegistryFixture } from '../testing/registry-fixture';

it('counts references against the size of a list of schemas', async () => {
  const { call } = new RegistryFixture().start();
  await call('POST /subjects/base/versions', {});
  const references = [{ name: 'n'.repeat(1024 * 1024), subject: 'base', version: 1 }];
  for (let index = 0; index < 32; index += 1)
    await call(`POST /subjects/s${index}/versions`, JSON.stringify({ schema: '{}', references }));
  expect((await call('GET /schemas')).slice(0, 200)).toMatch(/^422 .*List them with offset and limit/);
  expect((await call('GET /schemas?limit=2')).slice(0, 3)).toBe('200');
});

it('rejects metadata of more than 64 KiB', async () => {
  const metadata = { properties: { note: 'n'.repeat(64 * 1024) } };
  const { call } = new RegistryFixture().start();
  expect(await call('POST /subjects/a/versions', JSON.stringify({ schema: '{}', metadata }))).toMatch(/^422 .*65536/);
});
