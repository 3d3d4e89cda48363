import { ByteReader } from '@milena/bytes';
import { createApiHandler, type RequestHandler } from '@milena/kafka-apis';
import {
  apiVersions,
  joinFrame,
  readRequestHeader,
  type Api,
  type ResponseOf,
  type ResponseInputOf,
} from '@milena/kafka-protocol';
import {
  MIRROR_FEATURE,
  type MetadataRecord,
  type MirrorLink,
  type MirrorLinkSettings,
  type MirrorTopic,
} from '@milena/metadata';
import { unreachable } from '@milena/model';
import type { PacketConnection, PacketHandlers } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { ClusterFixture, testUuid, TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import type { BrokerServer } from '../broker-server';
import { BrokerFixture, createBrokerServer } from './broker-fixture';
import { fakeCipher } from './fake-cipher';

const SOURCE_CLUSTER_ID = testUuid(8);

/** The link that `createLink` creates. It selects no topic, so that the link coordinator creates none. */
export const LINK: MirrorLink = {
  name: 'prod',
  id: testUuid(70),
  version: 0,
  sourceClusterId: SOURCE_CLUSTER_ID,
  state: 'active',
  settings: {
    connection: { bootstrapServers: [{ host: 'host1', port: 9092 }], tls: undefined, sasl: undefined },
    topics: { include: [], exclude: [] },
    groups: { include: [], exclude: [] },
    mirrorsAcls: false,
    mirrorsQuotas: false,
    mirrorsSchemas: false,
    rateLimitBytesPerSecond: 0,
    startTimestampMs: 0,
    followsTruncation: false,
    compactsMirrors: false,
    replicationFactor: 0,
  },
};

type Rewrite = (frame: Buffer, version: number, brokerId: number) => Buffer;

/**
 * Test fixture: a cluster of complete brokers that mirrors from another one, `source`, under the same virtual time. The
 * links reach the real Kafka API handlers of the source's brokers at `host<id>`.
 */
export class MirrorFixture extends ClusterFixture<BrokerServer> {
  readonly source: BrokerFixture;
  /** The one-way delay between the clusters. */
  delayMs = 1;
  /** Source brokers that accept connections and respond to nothing. */
  readonly hung = new Set<number>();
  /** The requests that the source has received. */
  readonly requests: { readonly apiKey: number; readonly brokerId: number; readonly bytes: number }[] = [];
  /** The `mirror.link.encryption.key` with which each broker starts. */
  readonly linkKeys = new Map<number, string>();
  /** The private keys that the links have used. The fixture has no TLS. */
  readonly privateKeys = new Set<string>();
  readonly #handlers = new WeakMap<BrokerServer, RequestHandler>();
  readonly #rewrites = new Map<number, Rewrite>();

  constructor(
    options: ClusterFixtureOptions = {},
    sourceOptions: ClusterFixtureOptions = { config: options.config ?? {} },
  ) {
    const time = createVirtualTime();
    super(
      (broker) => {
        const secret = this.linkKeys.get(broker.config.nodeId);
        return createBrokerServer(broker, {
          connector: (tls) => {
            if (tls !== undefined) this.privateKeys.add(tls.privateKeyPem);
            return {
              connect: ({ host }, handlers) => this.#connect(Number(host.slice(4)), handlers, broker.platform.timers),
            };
          },
          scramHashes: () => unreachable('the fixture has no SASL' as never),
          cipher: secret === undefined ? undefined : fakeCipher(secret),
        });
      },
      { ...options, time },
    );
    this.source = new BrokerFixture({ clusterId: SOURCE_CLUSTER_ID, ...sourceOptions, time });
    this.log.append([{ type: 'FeatureLevelRecord', name: MIRROR_FEATURE, featureLevel: 1 }]);
  }

  /** Creates `LINK`, or replaces its settings. */
  createLink(settings: Partial<MirrorLinkSettings> = {}): void {
    const link = this.log.image.mirrorLink(LINK.id) ?? LINK;
    const changed = { version: link.version + 1, settings: { ...link.settings, ...settings } };
    this.log.append([{ type: 'MirrorLinkRecord', ...link, ...changed }]);
  }

  /** Creates `TOPIC` as a mirror of the source's. Unlike in production, both have the same id, for the inherited methods. */
  createMirror(replicas: readonly number[], config: Record<string, string> = {}): void {
    const mirror: MetadataRecord = {
      type: 'MirrorTopicRecord',
      topicId: TOPIC.id,
      linkId: LINK.id,
      sourceTopicId: TOPIC.id,
      version: 0,
      state: 'mirroring',
      createdAtMs: this.time.clock.wallMs(),
      changedAtMs: this.time.clock.wallMs(),
      failure: '',
      promotion: undefined,
      firstWritableEpoch: undefined,
    };
    this.log.append([...this.topicRecords(replicas, {}, config), mirror]);
  }

  /** Changes the mirror state of `TOPIC`, as the controller would. */
  changeMirror(change: Partial<MirrorTopic>): void {
    const topic = this.log.image.mirrorTopic(TOPIC.id);
    if (topic === undefined) throw new Error('the mirror topic does not exist');
    this.log.append([{ type: 'MirrorTopicRecord', ...topic, version: topic.version + 1, ...change }]);
  }

  /** Replaces the source's responses of an API with what `change` makes of them; undefined ends that. */
  rewrite<A extends Api>(
    api: A,
    change: ((response: ResponseOf<A>, brokerId: number) => ResponseInputOf<A>) | undefined,
  ): void {
    if (change === undefined) return void this.#rewrites.delete(api.key);
    this.#rewrites.set(api.key, (frame, version, brokerId) => {
      const { correlationId, body } = api.decodeResponse(version, frame);
      return joinFrame(api.encodeResponse(version, correlationId, change(body as ResponseOf<A>, brokerId) as never));
    });
  }

  /** Makes the source advertise no later version of an API on new connections. */
  limitVersion(api: Pick<Api, 'key'>, maxVersion: number): void {
    this.rewrite(apiVersions, (response) => ({
      ...response,
      apiKeys: response.apiKeys.map((range) => (range.apiKey === api.key ? { ...range, maxVersion } : range)),
    }));
  }

  #connect(brokerId: number, handlers: PacketHandlers, timers: typeof this.time.timers): PacketConnection {
    const closing = new AbortController();
    const later = (run: () => void) => void timers.after(this.delayMs, () => closing.signal.aborted || run());
    const close = (reason: string): void => {
      if (closing.signal.aborted) return;
      closing.abort();
      timers.after(0, () => handlers.onClosed(reason));
    };
    const broker = this.source.broker(brokerId);
    const connection = {
      id: this.requests.length,
      listenerName: 'PLAINTEXT',
      remoteAddress: 'mirror:1',
      principal: 'User:ANONYMOUS',
      closed: closing.signal,
      markAuthenticated() {},
      closeAfterResponse() {},
    };
    const serve = async (packet: Buffer): Promise<void> => {
      const { apiKey, apiVersion } = readRequestHeader(new ByteReader(packet));
      this.requests.push({ apiKey, brokerId, bytes: packet.length });
      if (this.hung.has(brokerId)) return;
      const frame = await this.#handlerOf(broker.server)(packet, connection, { comes: async () => {}, passOn() {} });
      const response = joinFrame(frame ?? []);
      const rewritten = this.#rewrites.get(apiKey)?.(response, apiVersion, brokerId) ?? response;
      later(() => handlers.onPacket(rewritten));
    };
    const watch = (): void => (broker.isAlive ? void timers.after(50, () => later(watch)) : close('ECONNRESET'));
    later(() => (broker.isAlive ? handlers.onOpen() : close('ECONNREFUSED')));
    later(watch);
    return {
      send: (packet) => later(() => (broker.isAlive ? void serve(packet) : close('ECONNRESET'))),
      close: () => close('closed'),
    };
  }

  #handlerOf(server: BrokerServer): RequestHandler {
    const handler =
      this.#handlers.get(server) ??
      createApiHandler(server.context, {
        deriveScramKeys: () => unreachable('the fixture has no SASL' as never),
        logins: () => undefined,
        logging: undefined,
        audit() {},
        admitChange: () => true,
      });
    this.#handlers.set(server, handler);
    return handler;
  }
}
