import { brokerNodeRpcs, nodeRelayRpcs, nodeRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { failure, success } from '@milena/model';
import { sleep } from '@milena/platform';
import type { CallNodeRequest } from '@milena/proto/node/call_node';
import { broker, controller, GatewayFixture, served } from '../testing/gateway-fixture';

/** Responds to the calls for the nodes `ids`. */
const nodes =
  (...ids: number[]) =>
  ({ nodeId, method }: Plain<CallNodeRequest>) => {
    if (!ids.includes(nodeId)) return failure('RESOURCE_NOT_FOUND', 'not here');
    if (method === nodeRpcs.setLogLevel.method)
      return success({ response: nodeRpcs.setLogLevel.encodeResponse({ previousLogLevel: 'info' }) });
    return success({
      response: nodeRpcs.getNode.encodeResponse({
        nodeId,
        roles: [],
        version: '1',
        startTimeMs: 0,
        hostname: '',
        supervisedIds: [],
        host: '',
        inSync: true,
        notInSyncReason: '',
        replicationSettings: [],
        certificateExpiries: [],
        eventLoopBusyPercent: 0,
        eventLoopCpuPercent: 0,
        logLevel: 'info',
      }),
    });
  };

/** Broker 1, controller 101 and its attached shim 7 are running. Broker 2 and controller 102 are down. */
async function cluster(keys: Record<string, string> = {}, records: readonly MetadataRecord[] = []) {
  const fixture = new GatewayFixture(keys);
  fixture.log.commit([broker(1), broker(2), controller(101), controller(102), ...records]);
  await fixture.pollReadiness(2);
  fixture.server('broker1', 9094, served(brokerNodeRpcs.callNode, nodes(1)));
  const attached = served(nodeRelayRpcs.listAttachedNodes, () =>
    success({ nodes: [{ nodeId: 7, roles: ['zookeeper'] }] }),
  );
  fixture.server('controller101', 9093, attached, served(nodeRelayRpcs.callNode, nodes(101, 7)));
  return fixture;
}

it('lists registered and attached nodes, and names those that are down', async () => {
  const fixture = await cluster();
  expect(await fixture.call('NodeService/ListNodes')).toMatchObject({
    nodes: [{ name: 'nodes/1' }, { name: 'nodes/7' }, { name: 'nodes/101' }],
    unreachable: ['nodes/2', 'nodes/102'],
    unreachableNodes: [
      { nodeId: 2, roles: ['broker'] },
      { nodeId: 102, roles: ['controller'] },
    ],
  });
  expect((await fixture.call('NodeService/GetNode', { name: 'nodes/8' })).failure?.code).toBe('RESOURCE_NOT_FOUND');
});

it.each([
  ['nodes/2', 'broker2', 9094, brokerNodeRpcs.callNode],
  ['nodes/102', 'controller102', 9093, nodeRelayRpcs.callNode],
])('waits for the diagnostics of the busy node %s, but not for its identity', async (name, host, port, rpc) => {
  const fixture = await cluster();
  const diagnostics = nodeRpcs.getDiagnostics.encodeResponse({
    configs: [],
    metrics: 'up 1',
    omittedMetrics: [],
    warnings: [],
  });
  const server = fixture.network.join(host).server(port);
  server.unary(rpc.method, async () => {
    await sleep(fixture.time.timers, 10_000);
    return success(rpc.encodeResponse({ response: diagnostics }));
  });
  server.start();
  expect(await fixture.call('NodeService/GetNodeDiagnostics', { name })).toMatchObject({ metrics: 'up 1' });
  expect((await fixture.call('NodeService/GetNode', { name })).failure?.code).toBe('REQUEST_TIMED_OUT');
});

it('requires CLUSTER_ACTION to change the log level of a controller, as Kafka does', async () => {
  const acl = {
    type: 'AccessControlEntryRecord',
    resourceType: 'CLUSTER',
    resourceName: 'kafka-cluster',
    patternType: 'LITERAL',
    principal: 'User:*',
    host: '*',
    operation: 'ALTER_CONFIGS',
    permissionType: 'ALLOW',
  } as const;
  const fixture = await cluster({ 'authorizer.class.name': 'any' }, [acl]);
  const set = (name: string) => fixture.call('NodeService/SetLogLevel', { name, logLevel: 'DEBUG' });
  expect(await set('nodes/1')).toEqual({ previousLogLevel: 'info' });
  expect((await set('nodes/101')).failure?.code).toBe('CLUSTER_AUTHORIZATION_FAILED');
});

it('waits only once for a hung controller when it lists the nodes', async () => {
  const fixture = await cluster();
  const server = fixture.network.join('controller102').server(9093);
  for (const { method } of [nodeRelayRpcs.listAttachedNodes, nodeRelayRpcs.callNode])
    server.unary(method, () => new Promise(() => {}));
  server.start();
  const startMs = fixture.time.clock.monotonicMs();
  expect(await fixture.call('NodeService/ListNodes')).toMatchObject({ unreachable: ['nodes/2', 'nodes/102'] });
  expect(fixture.time.clock.monotonicMs() - startMs).toBeLessThan(4_000);
});
