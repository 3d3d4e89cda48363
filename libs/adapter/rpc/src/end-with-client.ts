import type { ChannelCredentials } from '@grpc/grpc-js';

/**
 * The same credentials, which make no connection for a client that was closed. grpc-js 1.14 tries once more after a refusal, a
 * second later, closed or not, and keeps that connection for ever: a peer that came back would get one for each call that it missed.
 */
export function endWithClient(credentials: ChannelCredentials): ChannelCredentials {
  const _createSecureConnector: ChannelCredentials['_createSecureConnector'] = (...made) => {
    const connector = credentials._createSecureConnector(...made);
    let isClosed = false;
    return {
      connect: (socket) => connector.connect(socket),
      getCallCredentials: () => connector.getCallCredentials(),
      waitForReady: () => (isClosed ? Promise.reject(new Error('the client is closed')) : connector.waitForReady()),
      destroy() {
        isClosed = true;
        connector.destroy();
      },
    };
  };
  return Object.assign(Object.create(credentials) as ChannelCredentials, { _createSecureConnector });
}
