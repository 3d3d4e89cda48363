import { generateKeyPair, randomBytes, sign } from 'node:crypto';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import type Forge from 'node-forge';
import { loadForge } from './load-forge';

/** A private key and its certificate, as PEM. */
export interface KeyPair {
  readonly key: string;
  readonly certificate: string;
}

/** The subject, validity and alternative names of a certificate to issue. */
export interface CertificateRequest {
  /** Common name: the certificate's subject is `CN=<name>`. */
  readonly name: string;
  readonly days: number;
  /** Host names and IP addresses for which the certificate is valid. Without any, it is a client-only certificate. */
  readonly hosts?: readonly string[];
  readonly uris?: readonly string[];
}

const DAY_MS = 86_400_000;
/** Tags of the subject alternative name types (RFC 5280, section 4.2.1.6). */
const DNS = 2;
const URI = 6;
const IP = 7;

async function make(
  { name, days }: CertificateRequest,
  extensions: readonly object[],
  authority?: KeyPair,
): Promise<KeyPair> {
  const { pki, asn1, md } = loadForge();
  const { publicKey, privateKey: key } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2_048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const made = pki.createCertificate();
  made.publicKey = pki.publicKeyFromPem(publicKey);
  made.serialNumber = `01${randomBytes(16).toString('hex')}`;
  made.validity.notAfter = new Date(Date.now() + days * DAY_MS);
  // Backdate the certificate to tolerate clock skew.
  made.validity.notBefore = new Date(Date.now() - DAY_MS);
  made.setSubject([{ shortName: 'CN', value: name, valueTagClass: asn1.Type.UTF8 as number }]);
  const issuer = authority === undefined ? made : pki.certificateFromPem(authority.certificate);
  made.setIssuer(issuer.subject.attributes);
  const keyIdentifier = issuer.generateSubjectKeyIdentifier().getBytes();
  made.setExtensions([
    ...extensions,
    { name: 'subjectKeyIdentifier' },
    { name: 'authorityKeyIdentifier', keyIdentifier },
  ]);
  // node-forge only encodes the certificate; Node's crypto module signs it.
  const signed = (): Buffer => Buffer.from(asn1.toDer(made.tbsCertificate).getBytes(), 'latin1');
  const signer = { sign: () => sign('sha256', signed(), authority?.key ?? key).toString('latin1') };
  made.sign(signer as unknown as Forge.pki.rsa.PrivateKey, md.sha256.create());
  return { key, certificate: pki.certificateToPem(made).replaceAll('\r', '') };
}

/** Creates a self-signed certificate authority (CA). */
export function createCertificateAuthority(request: CertificateRequest): Promise<KeyPair> {
  return make(request, [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  ]);
}

/** Generates a key pair and issues its certificate, signed by the certificate authority (CA) `authority`. */
export function issueCertificate(authority: KeyPair, request: CertificateRequest): Promise<KeyPair> {
  const { hosts = [], uris = [] } = request;
  const altNames = [
    ...hosts.map((host) => (isIP(host) === 0 ? { type: DNS, value: host } : { type: IP, ip: host })),
    ...uris.map((value) => ({ type: URI, value })),
  ];
  const extensions = [
    { name: 'basicConstraints', cA: false, critical: true },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', clientAuth: true, serverAuth: hosts.length > 0 },
    ...(altNames.length > 0 ? [{ name: 'subjectAltName', altNames }] : []),
  ];
  return make(request, extensions, authority);
}
