import { parseConnectString } from './connect-string';

describe('zookeeper.connect', () => {
  it.each([
    ['zk', ['zk:2181'], ''],
    ['zk1:2182, zk2:2183/kafka/main', ['zk1:2182', 'zk2:2183'], '/kafka/main'],
    ['[::1]:2181,10.0.0.1/', ['::1:2181', '10.0.0.1:2181'], ''],
  ])('%s', (text, servers, chroot) => {
    const parsed = parseConnectString(text);
    if (!parsed.ok) throw new Error(parsed.error.message);
    expect(parsed.value.servers.map(({ host, port }) => `${host}:${port}`)).toEqual(servers);
    expect(parsed.value.chroot).toBe(chroot);
  });

  it.each([
    ['', "'' in '' is not host:port"],
    ['zk1:2181,', "'' in 'zk1:2181,' is not host:port"],
    ['zk:0', "'zk:0' in 'zk:0' is not host:port"],
    ['zk:2181/kafka/', "'/kafka/' in 'zk:2181/kafka/' is not a valid znode path"],
  ])("'%s' is rejected", (text, message) => {
    expect(parseConnectString(text)).toMatchObject({ ok: false, error: { code: 'INVALID_CONFIG', message } });
  });
});
