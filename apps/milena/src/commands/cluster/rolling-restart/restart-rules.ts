import { idsText, PROCESS_ROLES, shellWord } from '@milena/model';
import { nodeLabel, processesNamed, stableName, type ClusterView, type RunningNode } from './cluster-view';

/** Either the value that a step waits for, or why the step must wait. */
export type Wait<Value> = { readonly value: Value } | { readonly waitsFor: string };

/** The options that limit a rolling restart to some nodes. */
export interface NodeSelection {
  /** Selects the nodes that have one of these roles; empty selects all. */
  readonly role: readonly string[];
  /** Node ids. The id of a supervised broker excludes all brokers of its supervisor. */
  readonly exclude: readonly number[];
}

/** The process that a restart replaces, or the processes of a supervisor's brokers. */
export interface OldProcess {
  /** The node's `stableName`. */
  readonly name: string;
  readonly startTimesMs: readonly number[];
}

/** The selected nodes, in restart order. A member that does not respond must be excluded, or it would be missed. */
export function selectNodes(view: ClusterView, { role, exclude }: NodeSelection): Wait<readonly RunningNode[]> {
  const known = new Set([...exclude, ...view.nodes.flatMap(({ nodeIds }) => nodeIds)]);
  const silent = [...new Set(view.memberIds)].filter((id) => !known.has(id));
  if (silent.length > 0) {
    const [verb, pronoun] = silent.length === 1 ? ['does', 'it'] : ['do', 'them'];
    const remedy = `start ${pronoun}, or omit ${pronoun} with --exclude ${silent.map(shellWord).join(' ')}`;
    return { waitsFor: `${idsText('node', silent)} ${verb} not respond; ${remedy}` };
  }
  const isSelected = ({ nodeIds, roles }: RunningNode) =>
    !nodeIds.some((id) => exclude.includes(id)) && (role.length === 0 || roles.some((each) => role.includes(each)));
  return { value: inRestartOrder(view.nodes.filter(isSelected), view) };
}

/**
 * The pending node to restart next. The order is computed for each step, because the active controller may change. All
 * nodes of the run must be in sync first: a restarted node that has failed since may show a fault of the new version.
 */
export function nextNode(
  view: ClusterView,
  { pending, done }: { readonly pending: readonly string[]; readonly done: readonly string[] },
): Wait<RunningNode | undefined> {
  const running: RunningNode[] = [];
  for (const name of [...done, ...pending]) {
    const node = nodeInSync(view, name);
    if ('waitsFor' in node) return node;
    if (pending.includes(name)) running.push(node.value);
  }
  return { value: inRestartOrder(running, view)[0] };
}

/** Whether one of the processes still runs, whatever the restart command has reported. */
export function isStillRunning(view: ClusterView, old: OldProcess): boolean {
  return processesNamed(view, old.name).some(({ startTimesMs }) =>
    startTimesMs.some((ms) => old.startTimesMs.includes(ms)),
  );
}

/** The process that has replaced `old`, once it is in sync. */
export function recoveredNode(view: ClusterView, old: OldProcess): Wait<RunningNode> {
  if (isStillRunning(view, old)) return { waitsFor: `${old.name} has not restarted: its old process is still running` };
  return nodeInSync(view, old.name);
}

/** Two selected nodes that a rolling restart cannot distinguish after they have restarted; undefined if there are none. */
export function ambiguityOf(nodes: readonly RunningNode[]): string | undefined {
  const names = nodes.map(stableName);
  const repeated = names.find((name, index) => names.indexOf(name) < index);
  return repeated && `there is more than one ${repeated} without node.id; set node.id, or omit them with --role`;
}

function nodeInSync(view: ClusterView, name: string): Wait<RunningNode> {
  const [node] = processesNamed(view, name);
  if (node === undefined) return { waitsFor: `${name} does not respond` };
  if (node.whyNotInSync === undefined) return { value: node };
  return { waitsFor: `${nodeLabel(node)} is not in sync: ${node.whyNotInSync}` };
}

/** Standby controllers, the active controller, brokers, stateless services: no node then sends requests to an older one. */
function inRestartOrder(nodes: readonly RunningNode[], { activeControllerId }: ClusterView): readonly RunningNode[] {
  const rank = ({ roles }: RunningNode) => PROCESS_ROLES.findIndex((role) => roles.includes(role));
  const isActive = ({ nodeId }: RunningNode) => Number(nodeId === activeControllerId);
  return nodes.toSorted((a, b) => rank(a) - rank(b) || isActive(a) - isActive(b) || a.nodeId - b.nodeId);
}
