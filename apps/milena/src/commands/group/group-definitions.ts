import { clusterCommand } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import type { Command } from 'commander';
import type { ResetOffsetsOptions } from './group-offsets';

/** `milena group`. */
export function addGroup(program: Command): void {
  const group = program.command('group').description('Manage consumer groups and their committed offsets');
  clusterCommand(group, 'list', 'List groups').action(async (options: ClusterOptions) =>
    (await import('./group-list.js')).listGroupsCommand(options),
  );
  clusterCommand(group, 'describe', 'Show members, assignments, committed offsets and lag')
    .argument('<group...>', 'Group ids')
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('./group-describe.js')).describeGroupsCommand(ids, options),
    );
  clusterCommand(group, 'delete', 'Delete inactive groups and their committed offsets')
    .argument('<group...>', 'Group ids')
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('./group-delete.js')).deleteGroupsCommand(ids, options),
    );
  const offsets = () => import('./group-offsets.js');
  const ofOffsets = (name: string, description: string) =>
    clusterCommand(group, name, description)
      .argument('<group>', 'Group id')
      .argument('<topic>', 'Topic name')
      .argument('[partition...]', 'Partition numbers (default: all partitions)');
  ofOffsets('reset-offsets', 'Reset the committed offsets of an inactive consumer group')
    .requiredOption('--to <position>', 'New position: start, end, an offset, or a time such as 2026-01-31T12:00:00Z')
    .option('--dry-run', 'Print the new offsets without committing them')
    .action(async (groupId: string, topic: string, partitions: string[], options: ResetOffsetsOptions) =>
      (await offsets()).resetOffsets({ groupId, topic, partitions }, options),
    );
  ofOffsets('delete-offsets', 'Delete the committed offsets of a topic that the group no longer subscribes to').action(
    async (groupId: string, topic: string, partitions: string[], options: ClusterOptions) =>
      (await offsets()).deleteOffsets({ groupId, topic, partitions }, options),
  );
}
