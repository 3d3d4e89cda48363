import {
  adminCommand,
  CommandFailure,
  nonNegativeInteger,
  repeated,
  type GatewayOptions,
  type MilenaCommand,
} from '@milena/cli-runtime';
import { Argument } from 'commander';
import { exitOnClosedPipe } from '../../closed-pipe';
import type { DumpOptions } from './metadata-dump';
import type { TailOptions } from './metadata-tail';
import type { RecordFilter } from './through-gateway';

const LINES = 10;
const SUBJECTS =
  'partition (orders-3), broker:ID, znode:/PATH, config (topic:NAME/KEY, broker:ID/KEY), or resource name';

const throughGateway = () => import('./through-gateway.js');

/** `milena metadata` and `milena why`. Each reads the log on disk if it is given one, and otherwise calls the gateway. */
export function addMetadata(program: MilenaCommand): void {
  const metadata = program.command('metadata').description('Inspect the metadata log of a running cluster, or on disk');
  addRecordCommands(metadata);
  adminCommand(metadata, 'at', 'Print the cluster metadata as of an offset or a time')
    .example('Print the metadata as of a time', 'milena metadata at 2026-11-22T07:00:00Z')
    .example('Print the metadata as of an offset, from a log directory', 'milena metadata at 100 /var/lib/milena')
    .argument('<point>', 'An offset, milliseconds since the Unix epoch, or a time such as 2026-11-22T07:00:00Z')
    .addArgument(logArgument())
    .action(async (point: string, log: string | undefined, options: GatewayOptions) =>
      isOnDisk(log, options)
        ? (await import('./metadata-at.js')).metadataAtCommand(point, log, options)
        : (await throughGateway()).printState(point, options),
    );
  adminCommand(
    program,
    'why',
    'Print the metadata records that explain the state of a partition, broker, znode or config',
  )
    .example('Explain the leader and ISR of partition 3 of orders', 'milena why orders-3')
    .example('Explain a config value from a log directory', 'milena why topic:orders/retention.ms /var/lib/milena')
    .argument('<resource>', `A ${SUBJECTS}`)
    .addArgument(logArgument())
    .action(async (subject: string, log: string | undefined, options: GatewayOptions) =>
      isOnDisk(log, options)
        ? (await import('./why.js')).whyCommand(subject, log, options)
        : (await throughGateway()).printExplanation(subject, options),
    );
}

function addRecordCommands(metadata: MilenaCommand): void {
  const dump = adminCommand(metadata, 'dump', 'Print the records of the metadata log')
    .example('Print the creations of topics', 'milena metadata dump --type TopicRecord')
    .example('Print the records of a log directory from offset 100', 'milena metadata dump /var/lib/milena --from 100');
  addFilters(dump)
    .option('--from <offset>', 'First offset to print (default: the first retained offset)', nonNegativeInteger)
    .action(async (log: string | undefined, options: Partial<DumpOptions> & GatewayOptions & RecordFilter) =>
      isOnDisk(log, options)
        ? (await import('./metadata-dump.js')).dumpMetadata(log, { from: 0, ...options })
        : (await throughGateway()).printRecords(options),
    );
  const tail = adminCommand(metadata, 'tail', 'Print the last records of the metadata log').example(
    'Follow the changes of a partition',
    'milena metadata tail --follow --about orders-3',
  );
  addFilters(tail)
    .option('-n, --lines <n>', 'Number of records to print', nonNegativeInteger, LINES)
    .option('-f, --follow', 'Keep printing new records until interrupted')
    .action(async (log: string | undefined, options: TailOptions & GatewayOptions & RecordFilter) => {
      if (options.follow === true) exitOnClosedPipe();
      if (isOnDisk(log, options)) await (await import('./metadata-tail.js')).tailMetadata(log, options);
      else await (await throughGateway()).printLastRecords(options);
    });
}

function addFilters(command: MilenaCommand): MilenaCommand {
  return command
    .addArgument(logArgument())
    .option('--type <type>', 'Print only records of this type, such as TopicRecord; repeatable', repeated, [])
    .option('--about <subject>', `Print only records about a ${SUBJECTS}`);
}

/** `prepareConnections` selects no gateway for a command whose argument `log` is given. */
function logArgument(): Argument {
  const description = 'Read this instead of calling the gateway: a log directory, or one segment or snapshot file';
  return new Argument('[log]', description);
}

function isOnDisk(log: string | undefined, options: Partial<GatewayOptions> & RecordFilter): log is string {
  if (log === undefined) return false;
  const { adminServer, type, about } = options;
  const [flag] =
    Object.entries({ 'admin-server': adminServer, type: type?.[0], about }).find(([, value]) => value !== undefined) ??
    [];
  if (flag !== undefined) throw new CommandFailure(2, `--${flag} applies only to the gateway; omit it or ${log}`);
  return true;
}
