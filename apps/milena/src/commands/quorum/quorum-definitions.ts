import {
  addConnectionOptions,
  DEFAULT_CONTROLLER,
  nodeId,
  outputOption,
  timeoutOption,
  type MilenaCommand,
  type ProgramContext,
} from '@milena/cli-runtime';
import { Option } from 'commander';
import type { NewVoterOptions } from './new-voter-endpoint';
import type { DescribeOptions } from './quorum-describe';
import type { RecoverOptions } from './quorum-recover';
import type { RemoveControllerOptions, ReplaceControllerOptions } from './quorum-voters';

const REMOVE_TIMEOUT_MS = 30_000;
/** A new controller may first have to start, and to fetch the metadata log. */
const ADD_TIMEOUT_MS = 120_000;

/** `milena quorum`. */
export function addQuorum(program: MilenaCommand, { environment }: ProgramContext): void {
  const quorum = program.command('quorum').description('Manage the KRaft metadata quorum');
  const voters = () => import('./quorum-voters.js');
  quorumCommand(quorum, 'describe', 'Show the leader, epoch, high watermark, voters and observers')
    .example('Show the lag of each node', 'milena quorum describe --replication')
    .example('Describe the quorum through a broker', 'milena quorum describe -b kafka-1:9092')
    .option('--status', 'Show only the quorum summary')
    .option('--replication', 'Show only the replication progress of each node')
    .action(async (options: DescribeOptions) => (await import('./quorum-describe.js')).describeQuorum(options));
  quorumCommand(quorum, 'add-controller', 'Make a running controller a voter, once it has caught up')
    .example('Add controller 104', 'milena quorum add-controller 104')
    .example('Add it through a broker', 'milena quorum add-controller 104 -b kafka-1:9092 --endpoint controller-4:9093')
    .argument('<id>', 'Node id of the new controller', nodeId)
    .addOption(endpointOption())
    .addOption(timeoutOption('Timeout of the voter change', ADD_TIMEOUT_MS))
    .action(async (id: number, options: NewVoterOptions) => (await voters()).addController(id, options));
  quorumCommand(quorum, 'replace-controller', 'Replace a voter by a running controller with a new disk or node id')
    .example('Controller 103 runs on a new, formatted disk', 'milena quorum replace-controller 103')
    .example('Controller 104 takes the place of 103', 'milena quorum replace-controller 103 --with 104')
    .argument('<id>', 'Node id of the voter to replace', nodeId)
    .option('--with <id>', 'Node id of the new controller (default: the same id)', nodeId)
    .addOption(endpointOption())
    .addOption(timeoutOption('Timeout of the voter change', ADD_TIMEOUT_MS))
    .action(async (id: number, options: ReplaceControllerOptions) => (await voters()).replaceController(id, options));
  quorumCommand(quorum, 'remove-controller', 'Remove a controller from the voters, whether or not it is running')
    .example(
      'Remove controller 103',
      'milena quorum remove-controller --controller-id 103 --controller-directory-id mXc1PFjsTBWQd8Zo4EJ7lA',
    )
    .requiredOption('--controller-id <id>', 'Node id of the controller', nodeId)
    .requiredOption('--controller-directory-id <id>', 'Directory id of the controller, as shown by quorum describe')
    .addOption(timeoutOption('Timeout of the voter change', REMOVE_TIMEOUT_MS))
    .action(async (options: RemoveControllerOptions) => (await voters()).removeController(options));
  quorum
    .command('recover')
    .description('Make this stopped controller the only voter, with the most complete metadata log of any node')
    .example(
      'Print the recovery plan without changing anything',
      'milena quorum recover --config server.properties --from logs/*',
    )
    .example(
      'Recover, confirming with the cluster id',
      'milena quorum recover --config server.properties --from logs/* --yes-i-accept-data-loss 5L6g3nShT-eMCtK--X86sw',
    )
    .option('--config <file>', 'server.properties of this controller (default: only KAFKA_* variables)')
    .option(
      '--from <directory...>',
      "Copies of the other nodes' meta.properties and __cluster_metadata-0, a directory each",
    )
    .option('--lost-brokers <ids>', 'Brokers whose metadata logs are lost, comma-separated', (ids) =>
      ids.split(',').map(nodeId),
    )
    .option('--use-node <id>', 'Recover from the log of this node, and give up the changes that it lacks', nodeId)
    .option(
      '--yes-i-accept-data-loss <cluster-id>',
      'Perform the recovery, which may lose metadata; without this option, only print the plan',
    )
    .addOption(outputOption())
    .action(async (options: RecoverOptions) =>
      (await import('./quorum-recover.js')).recoverQuorumCommand(options, environment),
    );
}

/** Adds a subcommand with the options for connecting to controllers or brokers and for the output format. */
function quorumCommand(parent: MilenaCommand, name: string, description: string): MilenaCommand {
  const controllers = new Option(
    '--bootstrap-controller <host:port>',
    `Controllers to connect to instead of brokers, comma-separated (default if no cluster is named: ${DEFAULT_CONTROLLER})`,
  ).conflicts('bootstrapServer');
  const command = parent.command(name).description(description).addOption(controllers);
  return addConnectionOptions(command).addOption(outputOption());
}

function endpointOption(): Option {
  return new Option(
    '--endpoint <host:port>',
    'Listener of the new controller; needed only through a broker, without a gateway',
  );
}
