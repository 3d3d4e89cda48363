// SeaweedFS as the S3 service of a case: one process, which the case can kill and restart.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { seaweedfs } from '../prerequisites.ts';
import { expect, until } from '../process.ts';
import { reservePort } from '../properties.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

export const BUCKET = 'milena';
/** The environment with which the AWS SDK authenticates to SeaweedFS. */
export const S3_CREDENTIALS = { AWS_ACCESS_KEY_ID: 'milena', AWS_SECRET_ACCESS_KEY: 'milena-test-secret' };
const PROBE = { Bucket: BUCKET, Key: 'readiness-probe' };
const READY_WITHIN_MS = 120_000;
const LOG_CHARACTERS_MAX = 4_000;

/** A client of the AWS SDK for SeaweedFS, or for a proxy in front of it. */
export function s3Client(endpoint: string) {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = S3_CREDENTIALS;
  return new S3Client({
    endpoint,
    region: 'us-east-1',
    forcePathStyle: true,
    credentials: { accessKeyId, secretAccessKey },
    maxAttempts: 1,
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });
}

class Seaweedfs {
  readonly directory: string;
  readonly endpoint: string;
  readonly args: string[];
  #child: ChildProcess | undefined;
  #log = '';
  #hasBucket = false;

  constructor({ directory, endpoint, args }: { directory: string; endpoint: string; args: string[] }) {
    this.directory = directory;
    this.endpoint = endpoint;
    this.args = args;
  }

  /** Starts the process, and resolves when it serves the objects that it had, and accepts new ones. */
  async start() {
    const env = { ...process.env, ...S3_CREDENTIALS };
    const child = spawn(seaweedfs(), this.args, { cwd: this.directory, env, stdio: ['ignore', 'ignore', 'pipe'] });
    this.#child = child;
    child.stderr.on('data', (chunk: Buffer) => (this.#log = `${this.#log}${chunk}`.slice(-LOG_CHARACTERS_MAX)));
    const client = s3Client(this.endpoint);
    await until('SeaweedFS to accept writes', READY_WITHIN_MS, () => {
      expect(child.exitCode === null, `SeaweedFS has ended:\n${this.#log}`);
      return this.#probe(client).catch(() => false);
    }).finally(() => client.destroy());
  }

  async #probe(client: S3Client) {
    const briefly = () => ({ abortSignal: AbortSignal.timeout(3_000) });
    if (!this.#hasBucket) {
      await client.send(new CreateBucketCommand({ Bucket: BUCKET }), briefly()).catch((error: Error) => {
        if (!error.name.startsWith('BucketAlready')) throw error;
      });
    }
    this.#hasBucket = true;
    await client.send(new PutObjectCommand({ ...PROBE, Body: Buffer.alloc(4_096) }), briefly());
    await (await client.send(new GetObjectCommand(PROBE), briefly())).Body!.transformToByteArray();
    return true;
  }

  /** Kills the process. SeaweedFS has written an object to its files, though not synced them, when it acknowledges it. */
  async kill9() {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  /** Kills the process and deletes its objects. */
  async stop() {
    await this.kill9();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Starts SeaweedFS on free ports, with the empty bucket `BUCKET`. The case must list `seaweedfs` in its `needs`. */
export async function startSeaweedfs() {
  const directory = temporaryDirectory('milena-seaweedfs');
  const ports: Record<string, number> = {};
  for (const part of ['master', 'volume', 'filer', 's3']) {
    for (const option of [`${part}.port`, `${part}.port.grpc`]) ports[option] = await reservePort();
  }
  const options = {
    ...ports,
    dir: directory,
    ip: '127.0.0.1',
    'ip.bind': '127.0.0.1',
    s3: true,
    's3.port.iceberg': 0,
    's3.localSocket': join(directory, 's3.sock'),
    'filer.localSocket': join(directory, 'filer.sock'),
    'master.volumeSizeLimitMB': 1024,
    'master.raftHashicorp': true,
    'master.electionTimeout': '500ms',
    'volume.max': 100,
    'volume.minFreeSpace': '100MiB',
  };
  const args = ['server', ...Object.entries(options).map(([name, value]) => `-${name}=${value}`)];
  const server = new Seaweedfs({ directory, endpoint: `http://127.0.0.1:${ports['s3.port']}`, args });
  await server.start().catch(async (error: Error) => {
    await server.stop();
    throw error;
  });
  return server;
}
