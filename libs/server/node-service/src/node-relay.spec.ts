import { nodeRelayRpcs, nodeRpcs, type Rpc } from '@milena/cluster-protocol';
import { success, type LogLevel } from '@milena/model';
import { noMeter, silentLogger } from '@milena/platform';
import { createMemoryNetwork, createVirtualTime } from '@milena/platform/testing';
import { LocalNode, NodeAttachment, NodeRelay } from './index';

const eventLoopLoad = () => ({ eventLoopBusyPercent: 30, eventLoopCpuPercent: 20 });
const checkedSettings = () => ({ replicationSettings: [], certificateExpiries: [] });

function localNode(nodeId: number, role: string): LocalNode {
  const identity = {
    nodeId,
    roles: [role],
    version: '1',
    startTimeMs: 5,
    hostname: 'host',
    host: 'host',
    supervisedIds: [],
  };
  const logging = { level: 'info' as LogLevel };
  return new LocalNode({
    identity,
    checkedSettings,
    eventLoopLoad,
    whyNotInSync: () => undefined,
    logging,
    logger: silentLogger,
  });
}

/** Controllers 1 and 2, and shim 7, which attaches to controller 1 first. */
async function cluster() {
  const time = createVirtualTime();
  const network = createMemoryNetwork(time);
  const endpoint = (id: number) => ({ host: `controller${id}`, port: 9093 });
  const relays = [1, 2].map((id) => {
    const host = network.join(endpoint(id).host).server(9093);
    const relay = new NodeRelay({ node: localNode(id, 'controller'), timers: time.timers, host });
    host.start();
    return relay;
  });
  const shim = localNode(7, 'zookeeper');
  const attachment = new NodeAttachment({
    node: shim,
    platform: { ...time, logger: silentLogger, meter: noMeter },
    connector: network.join('shim').connector,
    controllers: () => [endpoint(1), endpoint(2)],
  });
  attachment.start();
  await time.advance(100);
  const { connector } = network.join('gateway');
  async function send<Request, Response>(id: number, rpc: Rpc<Request, Response>, request: Request) {
    const call = connector
      .connect(endpoint(id), 'spec')
      .unary(rpc.method, rpc.encodeRequest(request), { timeoutMs: 3_000 });
    const outcome = await time.resolve(call, 5_000);
    return outcome.ok ? rpc.decodeResponse(outcome.value) : outcome.error.failure?.code;
  }
  async function call<Request, Response>(via: number, nodeId: number, rpc: Rpc<Request, Response>, request: Request) {
    const response = await send(via, nodeRelayRpcs.callNode, {
      nodeId,
      method: rpc.method,
      request: rpc.encodeRequest(request),
    });
    return typeof response === 'object' ? rpc.decodeResponse(response.response) : response;
  }
  return { time, relays, shim, attachment, send, call };
}

it('relays a call to an attached node, and handles a call for the controller itself', async () => {
  const { shim, call } = await cluster();
  expect(await call(1, 7, nodeRpcs.setLogLevel, { logLevel: 'debug', principal: 'User:ann' })).toEqual({
    previousLogLevel: 'info',
  });
  expect(shim.logLevel).toBe('debug');
  expect(await call(1, 1, nodeRpcs.getNode, {})).toMatchObject({ nodeId: 1, logLevel: 'info' });
  expect(await call(2, 7, nodeRpcs.getNode, {})).toBe('RESOURCE_NOT_FOUND');
});

it('attaches to the next controller when its controller stops, and disappears when it stops itself', async () => {
  const { time, relays, attachment, send } = await cluster();
  relays[0]!.stop();
  await time.advance(1_000);
  expect(await send(1, nodeRelayRpcs.listAttachedNodes, {})).toEqual({ nodes: [] });
  expect(await send(2, nodeRelayRpcs.listAttachedNodes, {})).toEqual({ nodes: [{ nodeId: 7, roles: ['zookeeper'] }] });
  attachment.stop();
  await time.advance(20_000);
  for (const id of [1, 2]) expect(await send(id, nodeRelayRpcs.listAttachedNodes, {})).toEqual({ nodes: [] });
});

it('stays attached after an unknown method, a malformed request, an oversized response and a call that hangs', async () => {
  const { shim, call } = await cluster();
  const other = { ...nodeRpcs.getNode, method: '/milena.node.v1.NodeService/Other' };
  expect(await call(1, 7, other, {})).toBe('UNSUPPORTED_VERSION');
  expect(await call(1, 7, nodeRpcs.setLogLevel, { logLevel: 'loud' as LogLevel, principal: '' })).toBe(
    'INVALID_REQUEST',
  );
  shim.handle(other, () =>
    success({
      ...shim.identity,
      inSync: true,
      ...checkedSettings(),
      ...eventLoopLoad(),
      notInSyncReason: '',
      logLevel: 'x'.repeat(4 * 1024 * 1024),
    }),
  );
  expect(await call(1, 7, other, {})).toBe('MESSAGE_TOO_LARGE');
  shim.handle(other, () => new Promise(() => undefined));
  expect(await call(1, 7, other, {})).toBe('REQUEST_TIMED_OUT');
  expect(await call(1, 7, nodeRpcs.getNode, {})).toMatchObject({ nodeId: 7 });
});
