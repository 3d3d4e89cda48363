// The ports that the manual tells an operator to open. The firewall opens these and no others, which keeps the table true.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const PAGE = join(import.meta.dirname, '../../../../docs/operate/production-deployment.md');

/** The roles of the hosts that each phrase of the column "used by" stands for. */
const SOURCES: Record<string, string[]> = {
  'Kafka clients': ['clients', 'operator'],
  'all services': ['controller', 'broker', 'gateway', 'shim', 'registry'],
  operators: ['operator'],
  brokers: ['broker'],
  controllers: ['controller'],
  gateway: ['gateway'],
  registry: ['registry'],
  serializers: ['clients'],
  'gRPC clients': ['operator'],
  'JSON clients': ['operator'],
  'web console': ['operator'],
  'ZooKeeper clients': ['clients'],
  'gRPC health checks': ['operator'],
  Prometheus: ['operator'],
  'health checks': ['operator'],
};

/** @returns One entry for each row of the table. */
export function readPortTable(): { ports: number[]; roles: string[]; sourceRoles: string[] }[] {
  const rows = [...readFileSync(PAGE, 'utf8').matchAll(/^\| (\d[\d, ]*)\|([^|]+)\|([^|]+)\|$/gm)];
  if (rows.length === 0) throw new Error(`${PAGE} has no table of ports`);
  const items = (cell: string) => cell.split(',').map((item) => item.trim());
  return rows.map(([, ports, roles, usedBy]) => ({
    ports: items(ports!).map(Number),
    roles: items(roles!),
    sourceRoles: items(usedBy!).flatMap((phrase) => {
      if (!(phrase in SOURCES)) throw new Error(`unknown user of a port in ${PAGE}: "${phrase}"`);
      return SOURCES[phrase]!;
    }),
  }));
}
