import { adminCommand, clusterCommand, type MilenaCommand, resourceId, resourceIds } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import { addListOptions, type ListOptions } from '../list-options';
import type { ResetOffsetsOptions } from './group-offsets';

/** `milena group`. */
export function addGroup(program: MilenaCommand): void {
  const group = program.command('group').description('Manage consumer groups and their committed offsets');
  clusterCommand(group, 'list', 'List groups')
    .example('List all groups as JSON', 'milena group list --output json')
    .action(async (options: ClusterOptions) => (await import('./group-list.js')).listGroupsCommand(options));
  clusterCommand(group, 'describe', 'Show members, assignments, committed offsets and lag')
    .example('Show the members and lag of a group', 'milena group describe billing')
    .argument('<group...>', 'Group ids', resourceIds('groups'))
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('./group-describe.js')).describeGroupsCommand(ids, options),
    );
  clusterCommand(group, 'delete', 'Delete inactive groups and their committed offsets')
    .example('Delete a group that has no members', 'milena group delete billing')
    .argument('<group...>', 'Group ids', resourceIds('groups'))
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('./group-delete.js')).deleteGroupsCommand(ids, options),
    );
  const offsets = () => import('./group-offsets.js');
  const ofOffsets = (name: string, description: string) =>
    clusterCommand(group, name, description)
      .argument('<group>', 'Group id', resourceId('groups'))
      .argument('<topic>', 'Topic name', resourceId('topics'))
      .argument('[partition...]', 'Partition numbers (default: all partitions)');
  ofOffsets('reset-offsets', 'Reset the committed offsets of an inactive consumer group')
    .example('Reprocess a topic from the beginning', 'milena group reset-offsets billing orders --to start')
    .example(
      'Preview a reset to a time',
      'milena group reset-offsets billing orders --to 2026-01-31T12:00:00Z --dry-run',
    )
    .requiredOption('--to <position>', 'New position: start, end, an offset, or a time such as 2026-01-31T12:00:00Z')
    .option('--dry-run', 'Print the new offsets without committing them')
    .action(async (groupId: string, topic: string, partitions: string[], options: ResetOffsetsOptions) =>
      (await offsets()).resetOffsets({ groupId, topic, partitions }, options),
    );
  ofOffsets('delete-offsets', 'Delete the committed offsets of a topic that the group no longer subscribes to')
    .example("Delete a group's offsets for one topic", 'milena group delete-offsets billing orders')
    .action(async (groupId: string, topic: string, partitions: string[], options: ClusterOptions) =>
      (await offsets()).deleteOffsets({ groupId, topic, partitions }, options),
    );
  const lag = adminCommand(group, 'lag', 'List consumer, share and streams groups with their total lag').example(
    'Show the groups that are behind',
    "milena group lag --filter 'lag > 1000' --order-by 'lag desc'",
  );
  addListOptions(lag, 'group_id, type, state, protocol_type, coordinator_id, lag').action(
    async (options: ListOptions) => (await import('./group-lag.js')).listGroupLag(options),
  );
}
