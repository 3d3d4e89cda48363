import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { Note } from '../harness/case-context.ts';
import { portOf } from '../harness/port-of.ts';
import { startIssuer } from '../harness/secured/issuer.ts';
import {
  aclsByBothTools,
  everyClient,
  revoked,
  waysIn,
  wrongCertificates,
  wrongSecrets,
  type SecurityFixture,
} from '../harness/secured/kafka-port.ts';
import { betweenServices, gateway, zookeeper } from '../harness/secured/other-ports.ts';
import { nothingLeaked, secretKeys, secretsByRequests } from '../harness/secured/secrets.ts';
import { startSecuredNode, type SecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';

export const title = 'every authentication mechanism works on every port, failures give a reason, and no secret leaks';
export const needs = ['kcat', 'python', 'kafkaTools', 'zookeeperTools', 'grpcurl'];
export const tier = 'core';
export const timeoutMs = 300_000;
export const covers = ['tools/conformance/harness/secured/'];

const loginMs = 3_000;
const steps = [
  everyClient,
  wrongSecrets,
  wrongCertificates,
  aclsByBothTools,
  secretsByRequests,
  gateway,
  betweenServices,
  zookeeper,
  revoked,
  nothingLeaked,
];

async function start(fixture: Omit<SecurityFixture, 'node' | 'ways'>, collector: Server) {
  const { directory, issuer } = fixture;
  const set = {
    ...issuer.keys,
    ...(await secretKeys(fixture)),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    'listener.name.clients.scram-sha-256.connections.max.reauth.ms': loginMs,
  };
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${portOf(collector)}`,
    MILENA_LOG_LEVEL: 'debug',
  };
  return startSecuredNode(directory, { set, env });
}

async function createResources({ admin }: SecuredNode, password: string) {
  await admin('topic create orders');
  await admin('topic create salaries --config retention.ms=86400000');
  await admin('user set alice --mechanism SCRAM-SHA-256,SCRAM-SHA-512 --password-stdin', { input: password });
  await admin('acl allow alice READ,WRITE topic orders');
  await admin('acl allow alice READ group *');
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const issuer = await startIssuer();
  const canaries: string[] = [];
  const seen = { traces: '' };
  const canary = (secret: string = randomUUID()) => (canaries.push(secret), secret);
  const audit = () => readFileSync(directory.file('node-1.audit'), 'utf8');
  const fixture = {
    directory,
    issuer,
    canaries,
    canary,
    seen,
    audit,
    loginMs,
    password: canary(),
  };
  let node: SecuredNode | undefined;
  const collector = createServer((request, response) =>
    request.on('data', (chunk: Buffer) => (seen.traces += chunk)).on('end', () => response.end()),
  );
  try {
    await once(collector.listen(0, '127.0.0.1'), 'listening');
    node = await start(fixture, collector);
    await createResources(node, fixture.password);
    const started = { ...fixture, node, ways: await waysIn({ ...fixture, node }) };
    for (const step of steps) note(`${step.name}: ${(await step(started)) ?? 'as expected'}`);
  } finally {
    await node?.stop();
    collector.close();
    issuer.stop();
    directory.remove();
  }
}
