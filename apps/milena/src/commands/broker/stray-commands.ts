import { CommandFailure, type GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import { BrokerService } from '@milena/proto/admin/broker';
import { StrayDirectorySchema, type StrayDirectory } from '@milena/proto/admin/log_directory';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';

/** The most directories that the admin API deletes in one call. */
const DELETIONS_MAX = 100;

export interface DeleteStraysOptions extends GatewayOptions {
  readonly all: boolean;
  readonly dryRun: boolean;
}

/** `milena broker strays [broker]`. */
export async function listStrays(brokerId: number | undefined, options: ListOptions): Promise<void> {
  await printStrays(options, await readStrays(`brokers/${brokerId ?? '-'}`, options));
}

/** `milena broker delete-strays`. */
export async function deleteStrays(id: number, given: readonly string[], options: DeleteStraysOptions): Promise<void> {
  const { all, dryRun: validateOnly } = options;
  const hasNames = given.length > 0;
  if (all === hasNames) throw new CommandFailure(2, 'give either the names of stray directories or --all');
  const parent = `brokers/${id}`;
  const names = [...new Set(all ? (await readStrays(parent, options)).map(({ directory }) => directory) : given)];
  const deleted: StrayDirectory[] = [];
  await withGateway(options, async (gateway) => {
    for (let first = 0; first < names.length; first += DELETIONS_MAX) {
      const request = { parent, directories: names.slice(first, first + DELETIONS_MAX), validateOnly };
      const { strayDirectories } = await gateway.client(BrokerService).deleteStrayDirectories(request);
      deleted.push(...strayDirectories);
    }
  });
  await printStrays(options, deleted);
  if (validateOnly) process.stderr.write('Dry run: no directories were deleted.\n');
}

function readStrays(parent: string, options: ListOptions): Promise<readonly StrayDirectory[]> {
  return withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(BrokerService).listStrayDirectories({ ...page, parent }),
      (page) => page.strayDirectories,
    ),
  );
}

function printStrays({ output }: GatewayOptions, strays: readonly StrayDirectory[]): Promise<void> {
  return printMessages(output, StrayDirectorySchema, strays, [
    { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
    { heading: 'LOG DIRECTORY', cell: ({ logDirectory }) => logDirectory },
    { heading: 'DIRECTORY', cell: ({ directory }) => directory },
    { heading: 'SIZE', cell: ({ sizeBytes }) => sizeText(sizeBytes) },
  ]);
}
