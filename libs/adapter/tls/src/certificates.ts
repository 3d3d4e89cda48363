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

/** Whom a certificate is for. */
export interface CertificateRequest {
  /** Its subject is `CN=<name>`. */
  readonly name: string;
  readonly days: number;
  /** Names and addresses under which it may serve; without any it is a client's only. */
  readonly hosts?: readonly string[];
  readonly uris?: readonly string[];
}

const DAY_MS = 86_400_000;
/** Kinds of alternative names (RFC 5280, 4.2.1.6). */
const [DNS, URI, IP] = [2, 6, 7];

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
  // Clocks differ.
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
  // The library only writes: the key is used by Node.
  const signed = (): Buffer => Buffer.from(asn1.toDer(made.tbsCertificate).getBytes(), 'latin1');
  const signer = { sign: () => sign('sha256', signed(), authority?.key ?? key).toString('latin1') };
  made.sign(signer as unknown as Forge.pki.rsa.PrivateKey, md.sha256.create());
  return { key, certificate: pki.certificateToPem(made).replaceAll('\r', '') };
}

/** An authority that signs itself. */
export function makeAuthority(request: CertificateRequest): Promise<KeyPair> {
  return make(request, [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  ]);
}

/** A new key with a certificate of the authority. */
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
