import { CommandFailure, printable } from '@milena/cli-runtime';
import { PROCESS_ROLES, SERVICES } from '@milena/model';
import { nodeLabel, type RunningNode } from './cluster-view';

/** `${NAME}` is a variable of the shell. */
const PLACEHOLDER = /(?<!\$)\{(\w+)\}/g;
const USE_PLACEHOLDERS = 'use {host}, {role}, {service} or {id}';
/**
 * A node reports its own host and roles, so they are untrusted. Quoting would not protect a command that passes them to
 * a second shell, as ssh does. A value must therefore be one plain word for every shell, and must not be an option.
 */
const PLAIN_WORD = /^[\w:][\w.:,-]*$/;

/** Replaces the placeholders of `--exec`. Throws a CommandFailure for an unknown placeholder or an unsafe value. */
export function commandFor(template: string, node: RunningNode): string {
  const { host, roles, nodeId } = node;
  const values = new Map(Object.entries({ host, role: roles.join(), service: serviceName(node), id: `${nodeId}` }));
  return template.replaceAll(PLACEHOLDER, (placeholder, name: string) => {
    const value = values.get(name);
    if (value === undefined)
      throw new CommandFailure(2, `--exec has the unknown placeholder ${placeholder}; ${USE_PLACEHOLDERS}`);
    if (PLAIN_WORD.test(value)) return value;
    throw new CommandFailure(1, `the ${name} of node ${nodeId} is not safe in a shell command: "${printable(value)}"`);
  });
}

/** Throws a CommandFailure unless each node has a valid command of its own. A shared one would stop both nodes at once. */
export function checkTemplate(template: string, nodes: readonly RunningNode[]): void {
  const nodesByCommand = new Map<string, RunningNode>();
  for (const node of nodes) {
    const command = commandFor(template, node);
    const other = nodesByCommand.get(command);
    if (other !== undefined) {
      const both = printable(`${nodeLabel(other)} and ${nodeLabel(node)}`);
      throw new CommandFailure(2, `--exec is the same command for ${both}; ${USE_PLACEHOLDERS}`);
    }
    nodesByCommand.set(command, node);
  }
}

/** The name of the node's executable and systemd unit, after `milena-`. Several roles run in `milena server`. */
function serviceName({ roles }: RunningNode): string {
  const role = PROCESS_ROLES.find((each) => each === roles.join());
  return role === undefined ? 'server' : SERVICES[role].app;
}
