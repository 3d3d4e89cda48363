import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, parse } from 'node:path';
import { CommandFailure, tableText } from '@milena/cli-runtime';
import { randomUuid, type Endpoint } from '@milena/model';
import { decodeText, InvalidText } from '@milena/model/text';
import { ClusterDirectory } from './cluster-directory';
import { parseClusterFile } from './cluster-file';
import { planCluster, type ClusterPlan, type PlannedNode } from './cluster-plan';
import { layoutWarnings } from './layout-warnings';
import { collisionProblems, nodeProcesses, type NodeProcess } from './node-processes';
import { checkProperties, nodeProperties } from './node-properties';

interface Environment {
  readonly stdout: { write(text: string): unknown };
  readonly stderr: { write(text: string): unknown };
  /** The directory with the files of `docker/systemd`. The build copies them next to the bundle. */
  readonly systemdDirectory: string;
}

type Properties = Readonly<Record<string, string>>;

/**
 * `milena cluster init`: writes the directory of each node of a cluster file that has none yet. It writes nothing if the
 * file is invalid, and warns of every existing node that differs from the file.
 */
export async function clusterInit(
  file: string,
  { directory: root = join(parse(file).dir, parse(file).name) }: { readonly directory?: string },
  { stdout, stderr, systemdDirectory }: Environment = {
    stdout: process.stdout,
    stderr: process.stderr,
    systemdDirectory: join(__dirname, 'systemd'),
  },
): Promise<void> {
  const wanted = valueOf(parseClusterFile(file, readClusterFile(file)));
  if (existsSync(root) && !statSync(root).isDirectory())
    throw new CommandFailure(2, `${root} is not a directory; choose another with --directory`);
  const directory = new ClusterDirectory({ root, systemdDirectory });
  const previous = directory.readState();
  const plan = valueOf(planCluster(wanted, previous, () => randomUuid(randomBytes)));
  const nodes = plan.nodes.map((node) => {
    const properties = nodeProperties(node, plan);
    return { node, properties, existing: directory.readProperties(node), ...checkProperties(node, properties) };
  });
  const problems = new Set(nodes.flatMap((each) => each.problems));
  if (problems.size > 0) throw new CommandFailure(2, [...problems].join('\n'));
  const processes = nodes.flatMap(({ node, properties }) => nodeProcesses(node, properties));
  const collisions = collisionProblems(processes);
  if (collisions.length > 0) throw new CommandFailure(2, collisions.join('\n'));

  await directory.writeOperator(plan);
  const brokerKeys = directory.operator.brokerKeys();
  const withKeys = (node: PlannedNode, properties: Properties): Properties =>
    node.role === 'broker' ? { ...brokerKeys, ...properties } : properties;
  for (const { node, properties, existing } of nodes)
    if (existing === undefined) await directory.writeNode(node, withKeys(node, properties), plan.state);

  const warnings = [
    ...nodes.flatMap((each) => each.warnings),
    ...layoutWarnings(plan),
    ...nodes.flatMap(({ node, properties, existing }) =>
      differenceWarnings(directory.nodePath(node), existing, withKeys(node, properties)),
    ),
    ...removalWarnings(plan, directory),
  ];
  const created = new Set(nodes.filter(({ existing }) => existing === undefined).map(({ node }) => node));
  stdout.write(`${processTable(processes, created)}\n${nextSteps(plan, directory)}`);
  for (const warning of new Set(warnings)) stderr.write(`warning: ${warning}\n`);
}

export function readClusterFile(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    if (cause instanceof InvalidText) throw cause;
    const { code } = cause as NodeJS.ErrnoException;
    throw new CommandFailure(2, `${file}: cannot be read (${code === 'ENOENT' ? 'no such file' : code})`, { cause });
  }
}

function valueOf<T>(result: { ok: true; value: T } | { ok: false; problems: readonly string[] }): T {
  if (!result.ok) throw new CommandFailure(2, result.problems.join('\n'));
  return result.value;
}

/** Names only the keys, because a value may be a password. */
function differenceWarnings(path: string, existing: Properties | undefined, wanted: Properties): readonly string[] {
  if (existing === undefined) return [];
  const keys = Object.keys({ ...wanted, ...existing }).filter((key) => existing[key] !== wanted[key]);
  if (keys.length === 0) return [];
  return [
    `${path} was not changed, and differs from the cluster file in ${keys.join(', ')}; to update it, delete it and run this command again`,
  ];
}

function removalWarnings({ removed }: ClusterPlan, directory: ClusterDirectory): readonly string[] {
  return removed
    .filter((node) => existsSync(directory.nodePath(node)))
    .map(
      (node) =>
        `the ${node.role} of ${node.host} is no longer in the cluster file, which does not remove it from the cluster; remove the node, then delete ${directory.nodePath(node)}`,
    );
}

function processTable(processes: readonly NodeProcess[], created: ReadonlySet<PlannedNode>): string {
  const ports = (endpoints: readonly Endpoint[]) => endpoints.map(({ port }) => port).join() || '-';
  return tableText(processes, [
    { heading: 'HOST', cell: ({ node }) => node.host },
    { heading: 'ROLE', cell: ({ node }) => node.role },
    { heading: 'NODE', cell: ({ id }) => id ?? '-' },
    { heading: 'RACK', cell: ({ node }) => node.rack ?? '-' },
    { heading: 'PORTS', cell: ({ endpoints }) => ports(endpoints) },
    { heading: 'MONITOR-PORT', cell: ({ monitors }) => ports(monitors) },
    { heading: 'WRITTEN', cell: ({ node }) => (created.has(node) ? 'now' : 'before') },
  ]);
}

function nextSteps(plan: ClusterPlan, directory: ClusterDirectory): string {
  return `Cluster ${plan.state.clusterId}. Copy ${directory.hostPath('HOST')} and the release archives to each new host, and run install.sh there.
Back up ${directory.operator.path('')}, and keep it off the hosts: its ca.key can issue a certificate for any user or role.
To use the cluster: export MILENA_COMMAND_CONFIG=${directory.operator.path('admin.properties')}
`;
}
