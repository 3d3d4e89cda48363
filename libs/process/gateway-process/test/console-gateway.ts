import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { newScramCredential } from '@milena/authentication';
import type { MetadataRecord } from '@milena/metadata';
import { reservePort } from '@milena/platform-node';
import type { AuditEvent } from '@milena/security';
import { NodeSecurity } from '@milena/service-process';
import { createCertificateAuthority, issueCertificate } from '@milena/tls';
import { GatewayProcess } from '../src/gateway-process';
import { configOf, outputs, scriptedNode, until } from './scripted-node';

type Headers = Readonly<Record<string, string>>;

export const GET_CALLER = '/milena.admin.v1.UserService/GetCaller';
/** The header that the web console sends with every request. */
export const CONNECT = { 'connect-protocol-version': '1' };

export const basic = (user: string, password = user): Headers => ({
  authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
});

export async function passwordRecord(user: string, password = user): Promise<MetadataRecord> {
  const credential = await newScramCredential({ user, mechanism: 'SCRAM-SHA-256' }, password);
  return { type: 'UserScramCredentialRecord', ...credential };
}

export const SASL = [
  'listener.security.protocol.map=CONTROLLER:PLAINTEXT,HTTP:SASL_SSL',
  'sasl.enabled.mechanisms=SCRAM-SHA-256',
];

/** One certificate, `CN=erin`, for the gateway and for its clients. It is shared because RSA keys take long to generate. */
const certificates = createCertificateAuthority({ name: 'ca', days: 1 }).then(async (ca) => {
  const { key, certificate } = await issueCertificate(ca, { name: 'erin', days: 1, hosts: ['127.0.0.1'] });
  return { ca: ca.certificate, key, cert: certificate };
});

/** Writes the keystore and the truststore, and returns their configs. */
async function writeStores(directory: string): Promise<string[]> {
  const { ca, key, cert } = await certificates;
  return Object.entries({ keystore: key + cert, truststore: ca }).flatMap(([store, pem]) => {
    writeFileSync(join(directory, store), pem);
    return [`ssl.${store}.type=PEM`, `ssl.${store}.location=${join(directory, store)}`];
  });
}

function clientOf(port: number, tls: RequestOptions | undefined) {
  async function open(method: string, path: string, headers: Headers = {}, body?: string): Promise<IncomingMessage> {
    const options = { host: '127.0.0.1', port, method, path, headers, agent: false, ...tls };
    const request = (tls === undefined ? httpRequest : httpsRequest)(options).end(body);
    return ((await once(request, 'response')) as [IncomingMessage])[0];
  }

  async function send(...request: Parameters<typeof open>) {
    const response = await open(...request);
    const body = Buffer.concat((await response.toArray()) as Buffer[]);
    return { status: response.statusCode, headers: response.headers, body, text: body.toString() };
  }

  return {
    open,
    send,
    /** Calls GetCaller, and returns the principal or the code of the Connect error. */
    async whoAmI(headers: Headers): Promise<string | undefined> {
      const { text } = await send('POST', GET_CALLER, { 'content-type': 'application/json', ...headers }, '{}');
      const { principal, code } = JSON.parse(text) as { principal?: string; code?: string };
      return principal ?? code;
    },
    /** Signs in, and returns the headers with which the console then calls the API. */
    async signIn(headers: Headers): Promise<typeof CONNECT & { cookie: string }> {
      const response = await send('POST', '/session', { ...CONNECT, ...headers });
      const cookie = response.headers['set-cookie']?.[0]?.split(';')[0];
      if (cookie === undefined) throw new Error(response.text);
      return { ...CONNECT, cookie };
    },
  };
}

/**
 * Starts a ready gateway on loopback whose users, alice, bob and carol, have their names as passwords. The console's
 * directory does not exist yet.
 */
export async function startGateway(keys: readonly string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-gateway-'));
  const ports = { grpc: await reservePort(), http: await reservePort() };
  const config = configOf(directory, ports, [...(await writeStores(directory)), ...keys]);
  // Specs send other names in `Host`, which Node would compare with the certificate.
  const tls = config.security('HTTP').hasTls
    ? { ...(await certificates), checkServerIdentity: () => undefined, servername: '' }
    : undefined;
  const audited: AuditEvent[] = [];
  const security = new NodeSecurity(config, outputs.logger);
  Object.assign(security, { audit: (event: AuditEvent) => void audited.push(event) });
  const users = await Promise.all(['alice', 'bob', 'carol'].map((user) => passwordRecord(user)));
  const node = scriptedNode({ isLive: true }, { host: '127.0.0.1', port: 1 }, users);
  const time = { skippedMs: 0 };
  const { clock } = node.platform;
  const platform = {
    ...node.platform,
    clock: { wallMs: () => clock.wallMs(), monotonicMs: () => clock.monotonicMs() + time.skippedMs },
  };
  const consoleDirectory = join(directory, 'console');
  const onFatal = (error: unknown): never => {
    throw error;
  };
  const gateway = new GatewayProcess({
    config,
    outputs,
    onFatal,
    security,
    node: { ...node, platform },
    consoleDirectory,
    healthChecks: undefined,
  });
  await gateway.start();
  await until(() => gateway.isReady());

  return {
    ports,
    consoleDirectory,
    audited,
    time,
    commit: node.commit,
    ...clientOf(ports.http, tls),
    async stop(): Promise<void> {
      await gateway.stop();
      rmSync(directory, { recursive: true });
    },
  };
}

export type ConsoleGateway = Awaited<ReturnType<typeof startGateway>>;
