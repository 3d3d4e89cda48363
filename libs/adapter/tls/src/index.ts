export { issueCertificate, createCertificateAuthority, type KeyPair } from './certificates';
export { clientOptions, openHttpsStores } from './client-options';
export { exportPem, type PemSettings } from './export-pem';
export { createHandshake, type Handshake, type TlsConnection } from './handshake';
export { KeyStores, type SslKeys } from './key-stores';
export { readCaFile } from './read-ca-file';
export { requireServerUri } from './require-server-uri';
