import { loadConfig } from '@milena/config';
import { WatchRegistry } from '@milena/zookeeper';
import { clientConnectionsMax } from '@milena/service-process';
import { clientLimits, shimSettings } from './shim-settings';

function load(tickTimeMs: number, ...more: readonly string[]) {
  const overrides = [
    'process.roles=zookeeper',
    'node.id=301',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=127.0.0.1:1',
    'log.dirs=/tmp/shim',
    `zookeeper.tick.time.ms=${tickTimeMs}`,
    ...more,
  ];
  return loadConfig({ environment: {}, hostname: 'h', overrides });
}

describe('the settings of a shim', () => {
  it('derive session timeouts from the tick time, and reject a tick time that would overflow them', () => {
    const usual = load(2_000);
    const longest = load(100_000_000);
    const tooLong = load(100_000_001);
    if (!usual.ok || !longest.ok) throw new Error('both can be had');
    expect(shimSettings(usual.config).sessionTimeouts).toEqual({ minMs: 4_000, maxMs: 40_000 });
    expect(shimSettings(longest.config).sessionTimeouts.maxMs).toBeLessThan(2 ** 31);
    expect(tooLong.ok).toBe(false);
  });

  it('allow one client 200,000 watches by default, and take both watch limits from the configuration', () => {
    const usual = load(2_000);
    const small = load(2_000, 'zookeeper.watch.bytes.max=2000', 'zookeeper.watch.bytes.per.connection.max=1000');
    const path = (index: number): string => `/${'p'.repeat(90)}/${index}`;
    if (!usual.ok) throw new Error(usual.problems.join());
    const watches = new WatchRegistry<string>(shimSettings(usual.config).watchLimits);
    for (let index = 0; index < 200_000; index++) watches.tryAdd('client', 'data', path(index));
    expect(watches.count).toBe(200_000);
    expect(small.ok && shimSettings(small.config).watchLimits).toEqual({ watcherBytesMax: 1000, totalBytesMax: 2000 });
  });

  it('use the default for a session timeout of -1, as ZooKeeper does', () => {
    const loaded = load(2_000, 'zookeeper.min.session.timeout.ms=-1', 'zookeeper.max.session.timeout.ms=-1');
    expect(loaded.ok && shimSettings(loaded.config).sessionTimeouts).toEqual({ minMs: 4_000, maxMs: 40_000 });
  });

  it.each([
    [[], 'isro ruok srvr'],
    [['zookeeper.4lw.commands.whitelist='], 'isro srvr'],
    [['zookeeper.4lw.commands.whitelist=stat, dump'], 'dump isro srvr stat'],
    [['zookeeper.4lw.commands.whitelist=*'], 'conf cons dump envi isro mntr ruok srvr stat wchc wchp wchs'],
  ])('with %j enable the four-letter words %s', (keys, words) => {
    const loaded = load(2_000, ...keys);
    expect(loaded.ok && shimSettings(loaded.config).enabledWords.join(' ')).toBe(words);
  });

  it('take the super users from super.users', () => {
    const loaded = load(2_000, 'super.users=User:admin');
    expect(loaded.ok && shimSettings(loaded.config).superUsers).toBe('User:admin');
  });

  it.each([-1, 0])('treat a connection limit of %i as unlimited, as ZooKeeper does', (value) => {
    const loaded = load(2_000, `zookeeper.max.cnxns=${value}`, `zookeeper.max.client.cnxns=${value}`);
    if (!loaded.ok) throw new Error(loaded.problems.join('; '));
    const most = clientConnectionsMax(loaded.config);
    const limits = clientLimits(loaded.config);
    expect([limits.connectionsMax, limits.connectionsPerIpMax('10.0.0.1')]).toEqual([most, most]);
  });
});
