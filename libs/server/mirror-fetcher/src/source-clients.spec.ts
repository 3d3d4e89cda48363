import type { KafkaClient } from '@milena/kafka-client';
import { FakeCluster } from '@milena/kafka-client/testing';
import { metadata } from '@milena/kafka-protocol';
import type { MirrorLink } from '@milena/metadata';
import { success, unreachable } from '@milena/model';
import { SourceClients } from './source-clients';

function linkTo(ports: readonly number[], version = 0): MirrorLink {
  const connection = { bootstrapServers: ports.map((port) => ({ host: 'broker', port })) };
  return { id: 'link', version, sourceClusterId: 'source', settings: { connection } } as unknown as MirrorLink;
}

describe('SourceClients', () => {
  let cluster: FakeCluster;
  let clients: SourceClients;
  const clientOf = async (link: MirrorLink): Promise<KafkaClient> => {
    const used = await clients.use(link, (client) => Promise.resolve(success(client)));
    return used.ok ? used.value : unreachable(used.error as never);
  };
  beforeEach(() => {
    cluster = new FakeCluster();
    const { platform, connector } = cluster.client().options;
    const access = {
      connector: () => connector,
      scramHashes: () => unreachable('no SASL' as never),
      cipher: undefined,
    };
    clients = new SourceClients({ platform, nodeId: 1, access });
  });

  it('replaces the client only when a later version of the link has another connection', async () => {
    const first = await clientOf(linkTo([1]));
    expect(await clientOf(linkTo([1], 1))).toBe(first);
    const second = await clientOf(linkTo([2], 2));
    expect([first.closed.aborted, second.closed.aborted]).toEqual([true, false]);
    expect(await clientOf(linkTo([1], 1))).toBe(second);
    clients.update(() => undefined);
    expect(second.closed.aborted).toBe(true);
  });

  it('closes a client a minute after its last user has finished', async () => {
    const client = await clientOf(linkTo([1]));
    const using = clients.use(linkTo([1]), () => cluster.time.advance(100_000).then(() => success(undefined)));
    expect([await using, client.closed.aborted]).toEqual([success(undefined), false]);
    await cluster.time.advance(60_000);
    expect(client.closed.aborted).toBe(true);
  });

  it('reports another cluster id, although the next address is unreachable; a probe accepts any', async () => {
    cluster.on(metadata, (_request, broker) =>
      broker === 1 ? { clusterId: 'other', brokers: [], topics: [] } : 'disconnect',
    );
    const link = linkTo([1, 2]);
    const request = ({ pool }: KafkaClient) => pool.requestAny(metadata, { topics: [] });
    expect(await cluster.time.resolve(clients.use(link, request))).toMatchObject({
      error: { code: 'INCONSISTENT_CLUSTER_ID', message: expect.stringContaining('cluster other') },
    });
    const probed = await cluster.time.resolve(clients.probe(link.settings.connection, request));
    expect(probed).toMatchObject({ value: { clusterId: 'other' } });
  });
});
