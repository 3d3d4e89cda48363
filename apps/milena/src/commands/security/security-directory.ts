import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { clientSecurity } from '@milena/cli-runtime/kafka';
import { propertiesText, STANDARD_AUTHORIZER } from '@milena/config';
import { SCRAM_MECHANISMS } from '@milena/metadata';
import { decodeText } from '@milena/model/text';
import { DEFAULT_SCRAM_MECHANISM, roleUri, type ServiceRole } from '@milena/security';
import { issueCertificate, createCertificateAuthority } from '@milena/tls';
import { addScramRecord, newPassword, salted } from './credentials';

const CA_VALIDITY_DAYS = 3_650;
/**
 * Maximum SASL session lifetime (`connections.max.reauth.ms`): a deleted user loses its open connections within this
 * time.
 */
const SASL_SESSION_LIFETIME_MS = 3_600_000;

/** Loopback names that are added to every node certificate. */
export const LOOPBACK_HOSTS = ['localhost', '127.0.0.1'];

interface CertificateSubject {
  readonly roles: readonly ServiceRole[];
  readonly hosts?: readonly string[];
  readonly days?: number;
}

/**
 * A directory with a cluster's CA, the certificates it has issued and the admin client configs. Only the owner can read
 * it.
 */
export class SecurityDirectory {
  constructor(private readonly dir: string) {}

  get isMade(): boolean {
    return existsSync(this.path('admin.properties'));
  }

  path(name: string): string {
    return resolve(this.dir, name);
  }

  /** Replaces a file atomically, because a running server reloads it. */
  write(name: string, content: string | Readonly<Record<string, string>>): void {
    const temporary = this.path(`${name}.new`);
    // The mode applies only to a file that is created.
    rmSync(temporary, { force: true });
    writeFileSync(temporary, typeof content === 'string' ? content : propertiesText(content), {
      mode: 0o600,
      flag: 'wx',
      flush: true,
    });
    renameSync(temporary, this.path(name));
  }

  /**
   * Creates the CA, the operator certificate and the client configs. `addresses` are further keys of `admin.properties`
   * and `operator.properties`. Resolves to the generated password of `admin`.
   */
  async make(addresses: Partial<Record<'admin' | 'operator', Readonly<Record<string, string>>>> = {}): Promise<string> {
    mkdirSync(this.dir, { recursive: true });
    chmodSync(this.dir, 0o700);
    const { key, certificate } = await createCertificateAuthority({
      name: `Milena ${newPassword().slice(0, 8)}`,
      days: CA_VALIDITY_DAYS,
    });
    this.write('ca.key', key);
    this.write('ca.crt', certificate);
    await this.issue('operator', { roles: ['operator'] });
    this.write('operator.properties', {
      ...addresses.operator,
      'security.protocol': 'SSL',
      ...this.#trust(),
      ...this.#own('operator'),
    });
    const password = newPassword();
    const login = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': DEFAULT_SCRAM_MECHANISM };
    const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="${password}";`;
    const librdkafka = {
      ...login,
      'ssl.ca.location': this.path('ca.crt'),
      'sasl.username': 'admin',
      'sasl.password': password,
    };
    this.write(
      'admin.kcat.conf',
      Object.entries(librdkafka)
        .map((entry) => `${entry.join('=')}\n`)
        .join(''),
    );
    this.write('admin.properties', { ...addresses.admin, ...login, ...this.#trust(), 'sasl.jaas.config': jaas });
    return password;
  }

  /** Issues a certificate and writes it, with its private key, to `<name>.pem`. */
  async issue(name: string, subject: CertificateSubject): Promise<void> {
    this.write(`${name}.pem`, await this.keystore(name, subject));
  }

  /** Returns the text of a file. Throws InvalidText, or the error of the file system. */
  read(name: string): string {
    return decodeText(readFileSync(this.path(name)), this.path(name));
  }

  /** Issues a certificate with the common name `name`. Resolves to its private key and the certificate, in PEM. */
  async keystore(name: string, { roles, hosts = [], days = 365 }: CertificateSubject): Promise<string> {
    const authority = {
      key: this.read('ca.key'),
      certificate: this.read('ca.crt'),
    };
    const { key, certificate } = await issueCertificate(authority, { name, days, hosts, uris: roles.map(roleUri) });
    return `${key}${certificate}`;
  }

  /** Returns the config that only brokers get: the key of mirror links, which the first call writes to `mirror.key`. */
  brokerKeys(): Record<string, string> {
    if (!existsSync(this.path('mirror.key'))) this.write('mirror.key', `${newPassword()}\n`);
    return { 'mirror.link.encryption.key': this.read('mirror.key').trim() };
  }

  /** Returns the bootstrap metadata records that create the admin user in a new cluster. */
  adminRecords(): readonly Buffer[] {
    return [addScramRecord(this.adminScramOption())];
  }

  /** Returns the value of `storage format --add-scram` that creates the admin user. It has only the salted password. */
  adminScramOption(): string {
    const file = this.path('admin.properties');
    const { sasl } = clientSecurity({ commandConfig: file });
    if (sasl === undefined) throw new CommandFailure(2, `${file} has no SASL user and password`);
    const mechanism = SCRAM_MECHANISMS.find((each) => each === sasl.mechanism) ?? DEFAULT_SCRAM_MECHANISM;
    const { salt, iterations, saltedPassword } = salted(mechanism, sasl.password);
    const secret = `salt="${salt.toString('base64')}",saltedpassword="${saltedPassword.toString('base64')}"`;
    return `${mechanism}=[name=${sasl.username},iterations=${iterations},${secret}]`;
  }

  /**
   * Returns the config that secures all listeners of the node that uses `<name>.pem`. `clients` is its client
   * listener's name.
   */
  serverKeys({ name, clients }: { readonly name: string; readonly clients: string }): Record<string, string> {
    const listeners = `${clients}:SASL_SSL,INTERNAL:SSL,CONTROLLER:SSL,GRPC:SASL_SSL,HTTP:SASL_SSL,ZOOKEEPER:SSL,MONITOR:SSL`;
    return {
      'listener.security.protocol.map': listeners,
      ...this.#own(name),
      ...this.#trust(),
      'ssl.principal.mapping.rules': 'RULE:^CN=([^,]*)$/$1/,DEFAULT',
      'listener.name.grpc.ssl.client.auth': 'requested',
      'listener.name.http.ssl.client.auth': 'requested',
      'listener.name.zookeeper.ssl.client.auth': 'required',
      'sasl.enabled.mechanisms': [...SCRAM_MECHANISMS, 'PLAIN'].join(),
      'connections.max.reauth.ms': `${SASL_SESSION_LIFETIME_MS}`,
      'authorizer.class.name': STANDARD_AUTHORIZER,
      'super.users': 'User:admin',
      'audit.log.file': this.path(`${name}.audit`),
    };
  }

  #own(name: string): Record<string, string> {
    return { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': this.path(`${name}.pem`) };
  }

  #trust(): Record<string, string> {
    return { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': this.path('ca.crt') };
  }
}
