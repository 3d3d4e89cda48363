import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { Note } from '../harness/case-context.ts';
import { startIssuer } from '../harness/secured/issuer.ts';
import {
  aclsByBothTools,
  everyClient,
  revoked,
  waysIn,
  wrongCertificates,
  wrongSecrets,
} from '../harness/secured/kafka-port.ts';
import { betweenServices, gateway, zookeeper } from '../harness/secured/other-ports.ts';
import { nothingLeaked, secretKeys, secretsByRequests } from '../harness/secured/secrets.ts';
import { startSecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';

export const title = 'every authentication mechanism works on every port, failures give a reason, and no secret leaks';
export const needs = ['kcat', 'python', 'kafkaTools', 'zookeeperTools', 'grpcurl'];
export const tier = 'core';
export const timeoutMs = 300_000;
export const covers = [
  'libs/core/security/',
  'libs/process/service-process/src/security/',
  'libs/adapter/authentication/',
  'libs/adapter/audit-log/',
  'libs/adapter/tls/',
  'tools/conformance/harness/secured/',
];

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

async function start(fixture, collector) {
  const { directory, issuer, password } = fixture;
  const set = {
    ...issuer.keys,
    ...(await secretKeys(fixture)),
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    'listener.name.clients.scram-sha-256.connections.max.reauth.ms': loginMs,
  };
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${collector.address().port}`,
    MILENA_LOG_LEVEL: 'debug',
  };
  const { admin } = (fixture.node = await startSecuredNode(directory, { set, env }));
  await admin('topic create orders');
  await admin('topic create salaries --config retention.ms=86400000');
  await admin('user set alice --mechanism SCRAM-SHA-256,SCRAM-SHA-512 --password-stdin', { input: password });
  await admin('acl allow alice READ,WRITE topic orders');
  await admin('acl allow alice READ group *');
  fixture.ways = await waysIn(fixture);
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const issuer = await startIssuer();
  const canaries = [];
  const seen = { traces: '' };
  const canary = (secret = randomUUID()) => (canaries.push(secret), secret);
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
    node: undefined as Awaited<ReturnType<typeof startSecuredNode>> | undefined,
    ways: undefined,
  };
  const collector = createServer((request, response) =>
    request.on('data', (chunk) => (seen.traces += chunk)).on('end', () => response.end()),
  );
  try {
    await once(collector.listen(0, '127.0.0.1'), 'listening');
    await start(fixture, collector);
    for (const step of steps) note(`${step.name}: ${(await step(fixture)) ?? 'as expected'}`);
  } finally {
    await fixture.node?.stop();
    collector.close();
    issuer.stop();
    directory.remove();
  }
}
