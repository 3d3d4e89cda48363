// The secrets of a release, made with `milena certificate` as in docs/operate/kubernetes.md.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runMilena } from '../cluster.ts';
import { nodeAddress, type Kubernetes } from './kubernetes.ts';

/**
 * Creates a CA in `directory`, and the secrets of the release `milena` in `namespace`. `directory` then also has
 * `ca.crt` and the client certificate `admin.pem`. Returns the password of `admin`.
 */
export async function createSecrets(
  kubernetes: Kubernetes,
  { namespace, directory }: { namespace: string; directory: string },
) {
  const domain = `${namespace}.svc.cluster.local`;
  const certificates = {
    controller: { role: 'controller', hosts: [`*.milena-controller.${domain}`] },
    broker: { role: 'broker', hosts: [`*.milena-broker.${domain}`, `milena-bootstrap.${domain}`, nodeAddress] },
    gateway: { role: 'gateway', hosts: [`milena-gateway.${domain}`, `edge-gateway.${domain}`] },
    shim: { role: 'zookeeper', hosts: [`milena-shim.${domain}`] },
    registry: { role: 'registry', hosts: [`milena-registry.${domain}`] },
  };
  const cli = (...args: string[]) => runMilena(args);
  const secret = (name: string, stringData: Record<string, string>) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace },
    stringData,
  });
  const read = (name: string) => readFileSync(join(directory, name), 'utf8');
  await cli('init', directory, '--no-server');
  await cli('certificate', directory, 'admin');
  const password = randomBytes(16).toString('hex');
  const secrets = [secret('milena-admin', { password })];
  for (const [service, { role, hosts }] of Object.entries(certificates)) {
    await cli('certificate', directory, service, '--role', role, ...hosts.flatMap((host) => ['--host', host]));
    secrets.push(
      secret(`milena-${service}-tls`, { 'tls-combined.pem': read(`${service}.pem`), 'ca.crt': read('ca.crt') }),
    );
  }
  await kubernetes.apply(secrets);
  return password;
}
