import { whitelistedWords } from '@milena/zookeeper';
import { bodyOf } from '@milena/zookeeper/testing';
import { ShimFixture } from './testing/shim-fixture';

const READ = 1;

const warningsOf = ({ logger }: ShimFixture) =>
  logger.lines.filter(({ level }) => level === 'warn').map(({ facts }) => facts);
const keysOf = (fixture: ShimFixture) => warningsOf(fixture).map(({ config }) => config);

describe("a write to Kafka's metadata", () => {
  it('is logged once a minute, with the key that moves the metadata and without the data', async () => {
    const fixture = await ShimFixture.started();
    const create = async () =>
      (await fixture.connected()).write('create', bodyOf.create('/brokers/ids', 0, { data: 'secret' }));
    for (let count = 0; count < 3; count += 1) await create();
    await fixture.time.advance(60_000);
    await create();
    const facts = { reason: expect.any(String) as string, config: 'zookeeper.kafka.chroot', path: '/brokers/ids' };
    expect(warningsOf(fixture)).toEqual([
      { ...facts, client: '10.0.0.1:1' },
      { ...facts, client: '10.0.0.1:4', suppressed: 2 },
    ]);
  });

  it('is logged with the reserved path of a multi', async () => {
    const fixture = await ShimFixture.started({ kafkaChroot: '/kafka' });
    const steps = ['/', '/kafka/controller'].map((path) => ({ operation: 'check', path, version: -1 }) as const);
    await (await fixture.connected()).write('multi', bodyOf.multi(steps));
    expect(warningsOf(fixture)).toMatchObject([{ path: '/kafka/controller' }]);
  });

  it('is not confused with a denial that no config key changes', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    await client.write('setAcl', bodyOf.acl('/', READ, 'world', 'anyone'));
    for (const path of ['/app', '/zookeeper/config/app'])
      expect((await client.write('create', bodyOf.create(path))).error).toBe(-102);
    expect(warningsOf(fixture)).toEqual([]);
  });
});

describe('the shim logs the config key for', () => {
  it('a write beyond the size of the tree', async () => {
    const fixture = await ShimFixture.started();
    fixture.cluster.sizeInBytesMax = 0;
    await (await fixture.connected()).write('create', bodyOf.create('/a'));
    expect(keysOf(fixture)).toEqual([expect.stringContaining('zookeeper.tree.bytes.max')]);
  });

  it('a write while znodes are disabled', async () => {
    const fixture = await ShimFixture.started();
    fixture.cluster.takeZnodes(0);
    (await fixture.connected()).request('create', bodyOf.create('/a'));
    expect(keysOf(fixture)).toEqual(['znodes.version']);
  });

  it.each([
    ['exists', bodyOf.watchable('/a', true)],
    ['setWatches', bodyOf.setWatches(0, { exist: ['/a'] })],
  ] as const)('%s beyond the watch limit', async (operation, body) => {
    const fixture = await ShimFixture.started({ watchLimits: { watcherBytesMax: 0, totalBytesMax: 0 } });
    (await fixture.connected()).send(operation, body);
    expect(keysOf(fixture)).toEqual([expect.stringContaining('zookeeper.watch.bytes.max')]);
  });

  it('a four-letter word that it could execute', async () => {
    const fixture = await ShimFixture.started({ enabledWords: whitelistedWords([]) });
    for (const word of ['srvr', 'crst', 'mntr']) fixture.server.runFourLetterWord(word);
    expect(warningsOf(fixture)).toMatchObject([{ config: 'zookeeper.4lw.commands.whitelist', word: 'mntr' }]);
  });

  it('a client without SASL where it is required', async () => {
    const fixture = await ShimFixture.started({}, { isRequired: true, begin: () => () => new Promise(() => {}) });
    (await fixture.connected()).watch('exists', '/');
    expect(keysOf(fixture)).toEqual(['zookeeper.session.require.client.sasl.auth']);
  });

  it('a client with SASL on a listener without it, even after another kind of rejection', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    await client.write('create', bodyOf.create('/controller'));
    await client.write('sasl', bodyOf.token('secret'));
    expect(keysOf(fixture)).toEqual(['zookeeper.kafka.chroot', 'listener.security.protocol.map']);
    expect(JSON.stringify(fixture.logger.lines)).not.toContain('secret');
  });
});
