import { unregisterBrokerRpc, unregisterControllerRpc, updateFeaturesRpc } from '@milena/cluster-protocol';
import {
  alterReplicaLogDirs,
  describeLogDirs,
  unregisterBroker,
  unregisterController,
  updateFeatures,
} from '@milena/kafka-protocol';
import { errorCode, errorName, failure, NO_OFFSET, success } from '@milena/model';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

const replica = (partition: number, sizeInBytes: number) => ({
  topicPartition: { topic: EVENTS.name, partition },
  sizeInBytes,
  offsetLag: 2,
  isFuture: partition === 1,
});
const directory = (path: string, ...replicas: ReturnType<typeof replica>[]) => ({
  path,
  space: { totalBytes: 1000, freeBytes: 400 },
  replicas,
});

describe('UpdateFeatures', () => {
  it('forwards to the controller; version 0 has only the allowDowngrade flag', async () => {
    const broker = new FakeBroker();
    broker.onController = () => {
      const metadataOffset = broker.commit([{ type: 'FeatureLevelRecord', name: 'kraft.version', featureLevel: 1 }]);
      return { ok: true, value: updateFeaturesRpc.encodeResponse({ result: success(null), metadataOffset }) };
    };
    const update = { feature: 'kraft.version', maxVersionLevel: 1 };
    const first = await broker.call(updateFeatures, 0, { featureUpdates: [{ ...update, allowDowngrade: true }] });
    expect(first).toMatchObject({ errorCode: 0, results: [{ feature: 'kraft.version', errorCode: 0 }] });
    const featureUpdates = [{ ...update, upgradeType: 3 }];
    expect(await broker.call(updateFeatures, 2, { featureUpdates, validateOnly: true })).toMatchObject({
      errorCode: 0,
    });
    const calls = broker.controllerCalls.map(({ request }) => updateFeaturesRpc.decodeRequest(request));
    expect(calls.map(({ updates, validateOnly }) => [updates[0]?.upgradeType, validateOnly])).toEqual([
      ['SAFE_DOWNGRADE', false],
      ['UNSAFE_DOWNGRADE', true],
    ]);
  });

  it('returns one error for all updates, and rejects an unknown upgrade type', async () => {
    const broker = new FakeBroker();
    broker.onController = () => {
      const result = failure('FEATURE_UPDATE_FAILED', 'no such level');
      return { ok: true, value: updateFeaturesRpc.encodeResponse({ result, metadataOffset: NO_OFFSET }) };
    };
    const update = { feature: 'a', maxVersionLevel: 9 };
    const rejected = await broker.call(updateFeatures, 1, { featureUpdates: [{ ...update, upgradeType: 1 }] });
    expect(rejected).toMatchObject({
      errorCode: errorCode('FEATURE_UPDATE_FAILED'),
      errorMessage: 'no such level',
      results: [],
    });
    const unknown = await broker.call(updateFeatures, 2, { featureUpdates: [{ ...update, upgradeType: 4 }] });
    expect(unknown.errorCode).toBe(errorCode('INVALID_UPDATE_VERSION'));
    expect((await broker.call(updateFeatures, 2, { featureUpdates: [] })).errorCode).toBe(0);
    expect(broker.controllerCalls).toHaveLength(1);
  });
});

describe('UnregisterBroker', () => {
  it('forwards to the controller', async () => {
    const broker = new FakeBroker();
    broker.onController = (_method, request) => {
      const { brokerId } = unregisterBrokerRpc.decodeRequest(request);
      const result = failure('BROKER_ID_NOT_REGISTERED', `broker ${brokerId} is not registered`);
      return { ok: true, value: unregisterBrokerRpc.encodeResponse({ result, metadataOffset: NO_OFFSET }) };
    };
    const response = await broker.call(unregisterBroker, 0, { brokerId: 7 });
    expect(response).toMatchObject({
      errorCode: errorCode('BROKER_ID_NOT_REGISTERED'),
      errorMessage: 'broker 7 is not registered',
    });
  });
});

describe('DescribeLogDirs', () => {
  it('lists the log directories with all replicas or with the requested ones', async () => {
    const broker = new FakeBroker();
    broker.logDirectories = [directory('/a', replica(0, 70), replica(1, 80)), directory('/b')];
    const reported = (partitionIndex: number, partitionSize: number) => {
      return {
        partitionIndex,
        partitionSize,
        offsetLag: 2,
        isFutureKey: partitionIndex === 1,
        tiering: Buffer.alloc(0),
      };
    };
    const all = await broker.call(describeLogDirs, 4, { topics: null });
    const disk = { errorCode: 0, totalBytes: 1000, usableBytes: 400, isCordoned: false };
    expect(all.results).toEqual([
      { ...disk, logDir: '/a', topics: [{ name: EVENTS.name, partitions: [reported(0, 70), reported(1, 80)] }] },
      { ...disk, logDir: '/b', topics: [] },
    ]);
    const topics = [
      { topic: EVENTS.name, partitions: [1, 9] },
      { topic: EVENTS.name, partitions: [1, 1] },
      { topic: 'nothing', partitions: [0] },
    ];
    const { results } = await broker.call(describeLogDirs, 1, { topics });
    expect(results[0]?.topics).toEqual([{ name: EVENTS.name, partitions: [reported(1, 80)] }]);
  });

  it('reports an offline directory, and a disk of unknown size', async () => {
    const broker = new FakeBroker();
    const unknown = { ...directory('/a'), space: { totalBytes: Infinity, freeBytes: Infinity } };
    broker.logDirectories = [unknown, { path: '/b', space: undefined, replicas: [] }];
    const { results } = await broker.call(describeLogDirs, 4, { topics: null });
    expect(results).toMatchObject([
      { errorCode: 0, totalBytes: -1, usableBytes: -1 },
      { errorCode: errorCode('KAFKA_STORAGE_ERROR'), logDir: '/b', topics: [] },
    ]);
  });
});

it("UnregisterController returns the controller's result", async () => {
  const broker = new FakeBroker();
  broker.onController = (_method, request) => {
    const { controllerId } = unregisterControllerRpc.decodeRequest(request);
    const result = failure('CONTROLLER_ID_NOT_REGISTERED', `no controller ${controllerId}`);
    return { ok: true, value: unregisterControllerRpc.encodeResponse({ result, metadataOffset: NO_OFFSET }) };
  };
  const response = await broker.call(unregisterController, 0, { controllerId: 7 });
  expect(response).toMatchObject({ errorCode: 136, errorMessage: 'no controller 7' });
});

it('AlterReplicaLogDirs returns one result per partition, for the last directory that lists it', async () => {
  const broker = new FakeBroker();
  broker.onPlaced = ({ partition }, path) => (path === '/a' && partition === 0 ? 'NONE' : 'LOG_DIR_NOT_FOUND');
  const dirs = [
    { path: '/b', topics: [{ name: EVENTS.name, partitions: [0] }] },
    { path: '/a', topics: [{ name: EVENTS.name, partitions: [0, 1, 0] }] },
  ];
  const { results } = await broker.call(alterReplicaLogDirs, 2, { dirs });
  const codes = results.map(({ partitions }) => partitions.map(({ errorCode: code }) => errorName(code)));
  expect(codes).toEqual([['NONE', 'LOG_DIR_NOT_FOUND']]);
});
