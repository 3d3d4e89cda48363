import { brokerAdminRpcs, incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import { NO_OFFSET, success } from '@milena/model';
import { broker, GatewayFixture, served } from '../testing/gateway-fixture';

it('changes no config of an unregistered broker, and cordons no path that the broker does not have', async () => {
  const fixture = await GatewayFixture.with([broker(1)]);
  const directory = { path: '/data', offline: false, stalled: false, cordoned: false, sizeBytes: 0, replicaCount: 0 };
  fixture.server(
    'broker1',
    9094,
    served(brokerAdminRpcs.listLogDirectories, () => success({ directories: [directory] })),
  );
  fixture.controller(incrementalAlterConfigsRpc, ({ resources }) =>
    success({
      resources: resources.map(({ resource }) => ({ resource, result: success(null) })),
      metadataOffset: NO_OFFSET,
    }),
  );
  const cordon = (name: string, path: string) =>
    fixture.call('BrokerService/UpdateBrokerConfigs', { name, set: { 'cordoned.log.dirs': path } });
  expect(await cordon('brokers/1', '/data')).toEqual({});
  expect((await cordon('brokers/1', '/date')).failure?.message).toContain('the log directories of broker 1 are /data');
  expect((await cordon('brokers/2', '*')).failure?.code).toBe('BROKER_ID_NOT_REGISTERED');
});
