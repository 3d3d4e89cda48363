// The operator's machine: the certificate authority, the credentials, and the `milena` command of the CLI's archive.
// That command also administers Apache Kafka.
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { request, type Agent } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { CliOutput } from '../../conformance/harness/clients/cli-outputs.ts';
import type { Host } from '../../conformance/harness/hosts/network.ts';
import { capture, run, type RunOptions } from '../../conformance/harness/process.ts';
import { SHARE_GROUP, TIERED_CONFIG, TIERED_TOPICS, VALIDATED_TOPIC, type Topics } from '../clients/workload.ts';
import type { IncomingMessage } from 'node:http';
import type { System } from './cluster.ts';
import type { Node } from './node.ts';

const USER = 'app';
const COMMAND_TIMEOUT_MS = 180_000;
const REQUEST_TIMEOUT_MS = 10_000;

export class Operator {
  readonly bootstrap: string;
  /** The options with which a quorum command calls the controllers, and needs no broker. */
  readonly controllerOptions: string[];
  #command;
  #clusterFile;
  #directory;
  #env;

  constructor({ command, directory, hosts }: { command: string; directory: string; hosts: Host[] }) {
    const brokers = hosts.filter(({ roles }) => roles.includes('broker'));
    this.#command = command;
    this.#clusterFile = join(directory, 'cluster.yaml');
    this.#directory = join(directory, 'cluster', 'operator');
    this.bootstrap = brokers.map(({ address }) => `${address}:9092`).join();
    this.controllerOptions = ['--command-config', join(this.#directory, 'operator.properties')];
    this.#env = {
      MILENA_PROFILE: 'none',
      MILENA_BOOTSTRAP_SERVER: '',
      MILENA_ADMIN_SERVER: '',
      MILENA_COMMAND_CONFIG: join(this.#directory, 'admin.properties'),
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

  /** Runs `milena` as the administrator. */
  milena(args: string[], options: RunOptions = {}) {
    return run(this.#command, args, { env: this.#env, timeoutMs: COMMAND_TIMEOUT_MS, ...options });
  }

  /** The output of `milena quorum describe`. */
  async describeQuorum(): Promise<CliOutput<['quorum', 'describe']>> {
    return JSON.parse((await this.milena(['quorum', 'describe', '-o', 'json'])).stdout);
  }

  /** Sends an HTTPS request as the administrator. The default method is POST if `json` is given, else GET. */
  async request(
    url: string,
    {
      agent = false,
      json,
      method = json === undefined ? 'GET' : 'POST',
    }: { agent?: Agent | false; json?: unknown; method?: string | undefined } = {},
  ): Promise<{ status: number | undefined; text: string; date: string | undefined }> {
    const { caFile, adminPassword } = this.credentials;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = {
        agent,
        ca: readFileSync(caFile),
        auth: `admin:${adminPassword}`,
        method,
        headers: { 'content-type': 'application/json' },
        signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
      };
      request(url, options, resolve).on('error', reject).end(JSON.stringify(json));
    });
    return { status: response.statusCode, text: await text(response), date: response.headers.date };
  }

  /** Writes the directories of the hosts and of the operator, and the certificate of the application. */
  async createCluster(clusterFile: string) {
    writeFileSync(this.#clusterFile, clusterFile);
    await this.milena(['cluster', 'init', this.#clusterFile]);
    await this.milena(['certificate', this.#directory, USER]);
  }

  /** Writes the directories of the hosts again, with new certificates. */
  async renewCertificates() {
    rmSync(join(this.#directory, '..', 'hosts'), { recursive: true });
    await this.milena(['cluster', 'init', this.#clusterFile]);
  }

  /** Writes the directory of one service again, from a changed cluster file. */
  async updateService({ hostDirectory, service }: Node, clusterFile: string) {
    writeFileSync(this.#clusterFile, clusterFile);
    rmSync(join(hostDirectory, service), { recursive: true });
    await this.milena(['cluster', 'init', this.#clusterFile]);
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
  async setUpApplication({ isMilena }: System, topics: Topics) {
    const tieringOf = (topic: string) => (isMilena && TIERED_TOPICS.includes(topic) ? TIERED_CONFIG : {});
    const commands = [
      ['acl', 'allow', USER, 'READ,WRITE', 'topic', 'app.*'],
      ['acl', 'allow', USER, 'READ', 'group', 'app.*'],
      ['acl', 'allow', USER, 'WRITE', 'transactional-id', 'app.*'],
      ['config', 'set', 'group', SHARE_GROUP, 'share.auto.offset.reset=earliest'],
      ...Object.entries(topics).map(([name, { partitions, config }]) => [
        ...['topic', 'create', name, '--partitions', `${partitions}`],
        ...Object.entries({ ...config, ...tieringOf(name) }).flatMap(([key, value]) => ['--config', `${key}=${value}`]),
      ]),
    ];
    if (isMilena)
      commands.push(['topic', 'create', VALIDATED_TOPIC, '--config', 'confluent.value.schema.validation=true']);
    await Promise.all([this.setPassword(), ...commands.map((args) => this.milena(args))]);
  }
}
