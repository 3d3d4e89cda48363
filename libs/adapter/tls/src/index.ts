export { issueCertificate, createCertificateAuthority, type CertificateRequest, type KeyPair } from './certificates';
export { clientOptions } from './client-options';
export { createHandshake, type Handshake, type TlsConnection, type TlsPeer } from './handshake';
export { KeyStores, type SslKeys } from './key-stores';
export { requireServerUri } from './require-server-uri';
