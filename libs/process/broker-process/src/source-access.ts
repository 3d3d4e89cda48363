import type { SourceAccess } from '@milena/broker-server';
import type { NodeConfig } from '@milena/config';
import { createPacketConnector } from '@milena/packet-sockets';
import { createSecretCipher, scramHashes } from '@milena/platform-node';

/** A Fetch response may consist of one batch, whose size Kafka's default `socket.request.max.bytes` limits to 100 MiB. */
const RESPONSE_BYTES_MAX = 120 * 1024 * 1024;
/** The source decides the number of its brokers and the size of their responses, regardless of the requests. */
const LINK_BYTES_MAX = 256 * 1024 * 1024;

/** Connects to the source clusters of mirror links through real sockets. */
export function createSourceAccess({ server }: Pick<NodeConfig, 'server'>): SourceAccess {
  const secret = server.string('mirror.link.encryption.key') ?? '';
  return {
    connector: (tls) =>
      createPacketConnector({
        packetBytesMax: RESPONSE_BYTES_MAX,
        totalBytesMax: LINK_BYTES_MAX,
        tls: tls && {
          ...(tls.caCertificatesPem !== '' && { trusted: Buffer.from(tls.caCertificatesPem) }),
          ...(tls.certificatePem !== '' && { own: Buffer.from(`${tls.privateKeyPem}\n${tls.certificatePem}`) }),
          checksHost: tls.verifiesHostname,
        },
      }),
    scramHashes,
    cipher: secret === '' ? undefined : createSecretCipher(secret),
  };
}
