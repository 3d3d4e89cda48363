import { TopicService } from '@milena/proto/admin/topic';
import { createServiceClient } from '@milena/rpc';
import { GET_CALLER, startGateway, type ConsoleGateway } from './console-gateway';
import { connector } from './scripted-node';

let gateway: ConsoleGateway;
afterEach(() => gateway.stop());

it('applies read-only mode to gRPC and HTTP, and reports the gRPC listener', async () => {
  gateway = await startGateway(['admin.read.only=true']);
  const json = { 'content-type': 'application/json' };
  const message = 'cannot call DeleteTopic: this gateway is read-only (admin.read.only=true)';
  const overHttp = await gateway.send('POST', '/milena.admin.v1.TopicService/DeleteTopic', json, '{"name":"topics/a"}');
  expect(JSON.parse(overHttp.text)).toMatchObject({ code: 'failed_precondition', message });
  const channel = connector.connect({ host: '127.0.0.1', port: gateway.ports.grpc }, 'spec');
  const overGrpc = await createServiceClient(channel, TopicService).deleteTopic(
    { name: 'topics/a' },
    { timeoutMs: 5_000 },
  );
  channel.close();
  expect(overGrpc).toMatchObject({ error: { failure: { code: 'POLICY_VIOLATION', message } } });
  const caller: unknown = JSON.parse((await gateway.send('POST', GET_CALLER, json, '{}')).text);
  expect(caller).toMatchObject({ readOnly: true, grpcPort: gateway.ports.grpc, grpcTls: false });
});
