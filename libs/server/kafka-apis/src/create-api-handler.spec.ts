import { MalformedInput } from '@milena/bytes';
import { apiVersions, KAFKA_APIS, metadata, produce } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { CloseConnection } from './close-connection';
import { FakeBroker, testUuid } from './testing/fake-broker';

/** Fixed part of a header: api key, version, correlation id 7, client id null. */
function header(apiKey: number, version: number): Buffer {
  const bytes = Buffer.alloc(10);
  bytes.writeInt16BE(apiKey, 0);
  bytes.writeInt16BE(version, 2);
  bytes.writeInt32BE(7, 4);
  bytes.writeInt16BE(-1, 8);
  return bytes;
}

describe('the dispatcher', () => {
  it.each([
    ['an unknown api', 32_000, 0],
    ['an api that only controllers serve', 52, 0],
    ['a version above those advertised', metadata.key, metadata.versions.max + 1],
    ['a version below those advertised', 1, 3],
  ])('closes the connection for %s, because the response format is unknown', async (_name, key, version) => {
    await expect(new FakeBroker().sendBytes(header(key, version))).rejects.toThrow(CloseConnection);
  });

  it('closes the connection for malformed bytes', async () => {
    await expect(new FakeBroker().sendBytes(header(metadata.key, 1))).rejects.toThrow(MalformedInput);
    await expect(new FakeBroker().sendBytes(Buffer.alloc(3))).rejects.toThrow(MalformedInput);
  });
});

describe('a request behind other in-flight requests', () => {
  const body = { acks: -1, timeoutMs: 1000, topicData: [], transactionalId: null };
  const frames = {
    Produce: () => produce.encodeRequest({ apiVersion: 9, correlationId: 1, clientId: null }, body),
    Metadata: () => metadata.encodeRequest({ apiVersion: 1, correlationId: 1, clientId: null }, { topics: null }),
  };

  it.each([
    ['Produce', false],
    ['Metadata', true],
  ] as const)('%s waits for its turn: %s', async (name, waits) => {
    const requested: string[] = [];
    const comes = (): Promise<void> => {
      requested.push(name);
      return Promise.resolve();
    };
    await new FakeBroker().sendBytes(frames[name](), { comes, passOn() {} });
    expect(requested).toEqual(waits ? [name] : []);
  });
});

describe('ApiVersions', () => {
  it.each([6, 99, -1])(
    'responds to version %i in the version 0 format, with the supported versions',
    async (version) => {
      const response = await new FakeBroker().sendBytes(Buffer.concat([header(18, version), Buffer.from('odd bytes')]));
      expect(apiVersions.decodeResponse(0, response ?? Buffer.alloc(0))).toMatchObject({
        correlationId: 7,
        body: { errorCode: errorCode('UNSUPPORTED_VERSION'), apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }] },
      });
      expect(response).toHaveLength(4 + 2 + 4 + 6);
    },
  );

  it.each([
    [testUuid(50), 1, 'NONE'],
    [null, -1, 'NONE'],
    [testUuid(51), 1, 'REBOOTSTRAP_REQUIRED'],
    [testUuid(50), 2, 'REBOOTSTRAP_REQUIRED'],
    [testUuid(50), -1, 'INVALID_REQUEST'],
    [null, 1, 'INVALID_REQUEST'],
  ] as const)(
    'responds to a client that expects node %2$i of cluster %1$s with %3$s',
    async (clusterId, nodeId, error) => {
      const request = { clientSoftwareName: 'java', clientSoftwareVersion: '4.4.0', clusterId, nodeId };
      expect((await new FakeBroker().call(apiVersions, 5, request)).errorCode).toBe(errorCode(error));
    },
  );

  it.each([0, 1, 2, 3, 4, 5])('lists every supported API, version %i', async (version) => {
    const request = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.0.2' };
    const broker = new FakeBroker();
    broker.commit([
      { type: 'ConfigRecord', resourceType: 'CLIENT_METRICS', resourceName: 'all', name: 'metrics', value: '*' },
    ]);
    const { errorCode: error, apiKeys } = await broker.call(apiVersions, version, request);
    expect(error).toBe(0);
    expect(apiKeys.map(({ apiKey }) => apiKey).sort()).toEqual(KAFKA_APIS.map(({ key }) => key).sort());
  });

  it('omits the APIs for client metrics while there is no subscription', async () => {
    const { apiKeys } = await new FakeBroker().call(apiVersions, 0, {});
    const omitted = KAFKA_APIS.filter(({ key }) => !apiKeys.some(({ apiKey }) => apiKey === key));
    expect(omitted.map(({ name }) => name)).toEqual(['GetTelemetrySubscriptions', 'PushTelemetry']);
  });

  it('advertises Produce from version 0, because librdkafka otherwise disables compression', async () => {
    const { apiKeys } = await new FakeBroker().call(apiVersions, 0, {});
    expect(apiKeys.find(({ apiKey }) => apiKey === 0)).toEqual({ apiKey: 0, minVersion: 0, maxVersion: 13 });
  });

  const client = { clientSoftwareName: 'spec', clientSoftwareVersion: '1.0' };

  it('returns the finalized features and their epoch', async () => {
    const broker = new FakeBroker();
    broker.commit([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 27 }]);
    const response = await broker.call(apiVersions, 3, client);
    expect(response.finalizedFeatures).toEqual([
      { name: 'metadata.version', maxVersionLevel: 27, minVersionLevel: 27 },
    ]);
    expect(response.finalizedFeaturesEpoch).toBe(broker.image.provenance.offset);
  });

  it('reports a supported range that starts at 0 only from version 4 on', async () => {
    const supported = async (version: number) =>
      (await new FakeBroker().call(apiVersions, version, client)).supportedFeatures[0];
    expect(await supported(3)).toEqual({ name: 'kraft.version', minVersion: 1, maxVersion: 1 });
    expect(await supported(4)).toEqual({ name: 'kraft.version', minVersion: 0, maxVersion: 1 });
  });

  it('rejects an invalid client software name', async () => {
    const request = { clientSoftwareName: 'no good\n', clientSoftwareVersion: '1' };
    expect(await new FakeBroker().call(apiVersions, 3, request)).toMatchObject({
      errorCode: errorCode('INVALID_REQUEST'),
    });
  });
});
