import type { SaslCredentials } from '@milena/kafka-client';
import type { MirrorTls } from '@milena/metadata';
import type { Cipher, PacketConnector } from '@milena/platform';

/** The port through which a broker reaches the source clusters of its links. */
export interface SourceAccess {
  /** Returns a connector for TLS settings, or for plaintext. Invalid PEM text fails each connection; nothing throws. */
  readonly connector: (tls: MirrorTls | undefined) => PacketConnector;
  readonly scramHashes: SaslCredentials['scramHashes'];
  /** The cipher of `mirror.link.encryption.key`, if that key is set. */
  readonly cipher: Cipher | undefined;
}
