import { Command } from 'commander';
import { addGatewayOptions } from './connection-options';
import { outputOption } from './option-kinds';

/** An example in the help of a command: what it does, and a shell line that contains the command. */
export type Example = readonly [purpose: string, commandLine: string];

/** The definition of a command that calls the admin gateway. */
export interface AdminCommandOptions {
  readonly name: string;
  readonly description: string;
  /** The methods of `milena.admin.v1` that the command offers, such as `ClusterService/GetCluster`. */
  readonly methods: readonly string[];
  /** At least one example. A spec parses each with the real definitions. */
  readonly examples: readonly Example[];
}

/** A command that calls the admin gateway. The help and the specs of the CLI read its `definition`. */
export class AdminCommand extends Command {
  constructor(readonly definition: AdminCommandOptions) {
    super(definition.name);
  }
}

/** Adds a subcommand with the options for connecting to a gateway and for the output format: `GatewayOptions`. */
export function adminCommand(parent: Command, definition: AdminCommandOptions): Command {
  const command = new AdminCommand(definition).copyInheritedSettings(parent).description(definition.description);
  parent.addCommand(command);
  return addGatewayOptions(command).addOption(outputOption());
}

/** Returns the command group `name`, such as `broker`. Creates it with `description` if it does not exist yet. */
export function commandGroup(parent: Command, name: string, description = ''): Command {
  const group = parent.commands.find((each) => each.name() === name) ?? parent.command(name);
  return group.description() === '' ? group.description(description) : group;
}
