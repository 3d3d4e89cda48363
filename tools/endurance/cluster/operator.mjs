// The operator's machine: the certificate authority, the credentials, and the `milena` command of the CLI's archive.
// That command also administers Apache Kafka.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { capture, run } from '../../conformance/harness/process.mjs';
import { SHARE_GROUP, TOPICS } from '../clients/workload.mjs';

const USER = 'app';
const COMMAND_TIMEOUT_MS = 180_000;
const REQUEST_TIMEOUT_MS = 10_000;

export class Operator {
  #command;
  #directory;
  #env;

  /** @param {{ command: string, directory: string, hosts: import('../hosts/network.mjs').Host[] }} options */
  constructor({ command, directory, hosts }) {
    const addresses = (role, port) =>
      hosts.filter((host) => host.role === role).map((host) => `${host.address}:${port}`);
    this.#command = command;
    this.#directory = directory;
    this.bootstrap = addresses('broker', 9092).join();
    this.controllers = addresses('controller', 9093).join();
    this.#env = {
      MILENA_PROFILE: 'none',
      MILENA_BOOTSTRAP_SERVER: this.bootstrap,
      MILENA_ADMIN_SERVER: addresses('gateway', 9644).join(),
      MILENA_COMMAND_CONFIG: join(directory, 'admin.properties'),
    };
  }

  /** What the clients need to connect. */
  get credentials() {
    return {
      caFile: join(this.#directory, 'ca.crt'),
      keystoreFile: join(this.#directory, `${USER}.pem`),
      user: USER,
      passwordFile: join(this.#directory, `${USER}.password`),
      adminPassword: capture(/sasl.password=(.*)/, readFileSync(join(this.#directory, 'admin.kcat.conf'), 'utf8')),
    };
  }

  /**
   * Runs `milena` as the administrator.
   * @param {string[]} args
   * @param {import('../../conformance/harness/process.mjs').RunOptions} [options]
   */
  milena(args, options = {}) {
    return run(this.#command, args, { env: this.#env, timeoutMs: COMMAND_TIMEOUT_MS, ...options });
  }

  /** The output of `milena quorum describe`. */
  async describeQuorum() {
    return JSON.parse((await this.milena(['quorum', 'describe', '-o', 'json'])).stdout);
  }

  /**
   * Sends an HTTPS request as the administrator: a POST if `json` is given, else a GET.
   * @param {string} url
   * @param {{ agent?: import('node:https').Agent | false, json?: object }} [options]
   * @returns {Promise<{ status: number | undefined, text: string }>}
   */
  async request(url, { agent = false, json } = {}) {
    const { caFile, adminPassword } = this.credentials;
    const response = await new Promise((resolve, reject) => {
      const options = {
        agent,
        ca: readFileSync(caFile),
        auth: `admin:${adminPassword}`,
        method: json === undefined ? 'GET' : 'POST',
        headers: { 'content-type': 'application/json' },
        signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      };
      request(url, options, resolve).on('error', reject).end(JSON.stringify(json));
    });
    return { status: response.statusCode, text: await text(response) };
  }

  async createCertificateAuthority() {
    await this.milena(['init', this.#directory, '--no-server']);
    await this.milena(['certificate', this.#directory, USER]);
  }

  /** Issues a certificate for a node, and renames it into place as the manual says. */
  async installCertificate({ name, host, processRole, keystoreFile }) {
    const hosts = ['--host', host.address, '--host', host.name];
    await this.milena(['certificate', this.#directory, name, ...hosts, '--role', processRole, '--force']);
    renameSync(join(this.#directory, `${name}.pem`), keystoreFile);
  }

  /** Gives the application's user a new password. The clients read it from a file. */
  async setPassword() {
    const password = crypto.randomUUID();
    const { passwordFile } = this.credentials;
    await this.milena(['user', 'set', USER, '--password-stdin'], { input: password });
    writeFileSync(`${passwordFile}.new`, password);
    renameSync(`${passwordFile}.new`, passwordFile);
  }

  /** Creates the user, the ACLs and the topics of the workload. */
  async setUpApplication() {
    const commands = [
      ['acl', 'allow', USER, 'READ,WRITE', 'topic', 'app.*'],
      ['acl', 'allow', USER, 'READ', 'group', 'app.*'],
      ['acl', 'allow', USER, 'WRITE', 'transactional-id', 'app.*'],
      ['config', 'set', 'group', SHARE_GROUP, 'share.auto.offset.reset=earliest'],
      ...Object.entries(TOPICS).map(([name, { partitions, config }]) => [
        ...['topic', 'create', name, '--partitions', `${partitions}`],
        ...Object.entries(config).flatMap(([key, value]) => ['--config', `${key}=${value}`]),
      ]),
    ];
    await Promise.all([this.setPassword(), ...commands.map((args) => this.milena(args))]);
  }
}
