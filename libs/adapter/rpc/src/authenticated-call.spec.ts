import { once } from 'node:events';
import { connect, type ClientHttp2Session } from 'node:http2';
import { failure, success } from '@milena/model';
import { createGrpcServer, type GrpcServer } from './grpc-server';
import { BARE_SERVER } from './testing/bare-server';

const WHO = '/milena.test.v1.TestService/Who';

describe('a server that authenticates callers', () => {
  let server: GrpcServer;
  let session: ClientHttp2Session;

  beforeEach(async () => {
    server = createGrpcServer({
      ...BARE_SERVER,
      host: '127.0.0.1',
      port: 0,
      identify: ({ authorization }) =>
        Promise.resolve(authorization ? success(authorization) : failure('SASL_AUTHENTICATION_FAILED', 'who?')),
    });
    server.unary(WHO, (_, { principal = '' }) => Promise.resolve(success(Buffer.from(principal))));
    session = connect(`http://127.0.0.1:${(await server.start()).port}`);
  });
  afterEach(() => {
    session.destroy();
    return server.stop();
  });

  const call = (headers: object) =>
    session.request({ ':method': 'POST', ':path': WHO, 'content-type': 'application/grpc', ...headers });

  it('passes the principal to the handler', async () => {
    const response = await call({ authorization: 'User:alice' }).end(Buffer.alloc(5)).toArray();
    expect(Buffer.concat(response).subarray(5).toString()).toBe('User:alice');
  });

  it('rejects an unauthenticated client without waiting for its message', async () => {
    const [headers] = await once(call({}), 'response');
    expect(headers).toMatchObject({ 'grpc-status': '16' });
  });

  it('returns an error for a call that ends without a message', async () => {
    const [headers] = await once(call({ authorization: 'User:alice' }).end(), 'response');
    expect(headers).toMatchObject({ 'grpc-status': '3' });
  });
});
