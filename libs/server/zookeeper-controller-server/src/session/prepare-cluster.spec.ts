import { noMeter } from '@milena/platform';
import { createSeededRandom } from '@milena/platform/testing';
import { callTo } from '@milena/zookeeper';
import { securedZnodes } from '@milena/zookeeper-controller';
import { ShimConnector } from '@milena/zookeeper-driver/testing';
import { ShimFixture } from '@milena/zookeeper-server/testing';
import { NodeSession } from './node-session';
import { newBrokerId } from './new-broker-id';
import { prepareCluster } from './prepare-cluster';

const random = createSeededRandom(7);

function sessionOf(shim: ShimFixture, name?: string): NodeSession {
  return new NodeSession({
    platform: { ...shim.time, random, meter: noMeter, logger: shim.logger },
    connector: new ShimConnector([shim]),
    address: { servers: [{ host: 'zookeeper', port: 0 }], chroot: '' },
    timeoutMs: 6_000,
    credentials: name === undefined ? [] : [{ scheme: 'digest', credentials: Buffer.from(`${name}:secret`) }],
  });
}

describe('preparing a cluster', () => {
  it('uses an existing chroot, and fails with an error that names a chroot that it may not create', async () => {
    const shim = await ShimFixture.started();
    const owner = sessionOf(shim, 'ann');
    await shim.time.resolve(
      owner.request(callTo.create('/shared', undefined, { acl: securedZnodes('/shared') })),
      10_000,
    );
    await shim.time.resolve(owner.request(callTo.create('/shared/kafka')), 10_000);
    const prepare = (chroot: string) => shim.time.resolve(prepareCluster(sessionOf(shim), chroot, random), 10_000);
    expect(await prepare('/shared/kafka')).toBe(await prepare('/shared/kafka'));
    await expect(prepare('/shared/other')).rejects.toThrow('failed to create /shared/other in zookeeper: NoAuth');
  });

  it('hides sensitive znodes from unauthenticated clients and denies them writes', async () => {
    const shim = await ShimFixture.started();
    await shim.time.resolve(
      prepareCluster(sessionOf(shim, 'kafka'), '/kafka', random, { acl: securedZnodes, logger: undefined }),
      10_000,
    );
    const anonymous = sessionOf(shim);
    const read = (path: string) => shim.time.resolve(anonymous.request(callTo.getData(path)), 10_000);
    expect(await read('/kafka/config/brokers')).toEqual({ ok: false, error: 'NoAuth' });
    expect(await read('/kafka/config/topics')).toMatchObject({ ok: true });
    const made = await shim.time.resolve(anonymous.request(callTo.create('/kafka/config/topics/mine')), 10_000);
    expect(made).toEqual({ ok: false, error: 'NoAuth' });
  });

  it('allows unique broker ids to be generated afterwards', async () => {
    const shim = await ShimFixture.started();
    const session = sessionOf(shim);
    await shim.time.resolve(prepareCluster(session, '/kafka', random), 10_000);
    const ids = [1000, 1000, 5000].map((reservedMax) => newBrokerId(session, '/kafka', reservedMax));
    expect(await shim.time.resolve(Promise.all(ids), 10_000)).toEqual([1001, 1002, 5003]);
  });
});
