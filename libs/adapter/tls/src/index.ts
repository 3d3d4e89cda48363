export { issueCertificate, makeAuthority, type CertificateRequest, type KeyPair } from './certificates';
export { clientOptions } from './client-options';
export { createHandshake, noHandshake, type Handshake, type Secured, type TlsPeer } from './handshake';
export { KeyStores, type SslKeys } from './key-stores';
export { listenOn } from './listen-on';
export { requireServerUri } from './require-server-uri';
export { secureHttp } from './secure-http';
export { paced } from './paced';
