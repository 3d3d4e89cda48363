import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { CommandFailure, type GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { RecordService, TruncatedPartitionSchema } from '@milena/proto/admin/record';
import { reportTime } from '../report-time';

export interface DeleteRecordsOptions extends GatewayOptions {
  readonly partition: readonly number[];
  readonly beforeOffset?: number;
  /** Milliseconds since the Unix epoch. */
  readonly beforeTime?: number;
  readonly all: boolean;
  readonly dryRun: boolean;
}

/** `milena topic delete-records`. */
export async function deleteRecords(topic: string, options: DeleteRecordsOptions): Promise<void> {
  const { beforeOffset, beforeTime, all, partition } = options;
  const [range, ...others] = [
    ...(beforeOffset === undefined ? [] : [{ case: 'beforeOffset', value: BigInt(beforeOffset) } as const]),
    ...(beforeTime === undefined ? [] : [{ case: 'beforeTime', value: timestampFromMs(beforeTime) } as const]),
    ...(all ? [{ case: 'all', value: true } as const] : []),
  ];
  if (range === undefined || others.length > 0)
    throw new CommandFailure(2, 'give exactly one of --before-offset, --before-time and --all');
  if (beforeOffset !== undefined && partition.length === 0)
    throw new CommandFailure(2, '--before-offset needs --partition, because each partition has its own offsets');
  reportTime('--before-time', beforeTime);
  const request = { parent: `topics/${topic}`, partitionIndexes: [...partition], range, validateOnly: options.dryRun };
  const { partitions } = await withGateway(options, (gateway) => gateway.client(RecordService).deleteRecords(request));
  await printMessages(options.output, TruncatedPartitionSchema, partitions, [
    { heading: 'PARTITION', cell: (each) => String(each.partitionIndex) },
    { heading: 'OLD-START', cell: (each) => String(each.previousLogStartOffset) },
    { heading: 'NEW-START', cell: (each) => String(each.logStartOffset) },
  ]);
  if (options.dryRun) process.stderr.write('Dry run: no records were deleted.\n');
}
