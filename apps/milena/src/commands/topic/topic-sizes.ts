import type { Column } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { TopicSchema, TopicService, type Topic } from '@milena/proto/admin/topic';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { sizeCell } from '../size-cell';

const REMOTE_COLUMN: Column<Topic> = { heading: 'REMOTE', cell: ({ remoteBytes }) => sizeCell(remoteBytes) };

/** `milena topic sizes`. */
export async function listTopicSizes(options: ListOptions): Promise<void> {
  const topics = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(TopicService).listTopics({ ...page, includeInternal: true, includeSizes: true }),
      (page) => page.topics,
    ),
  );
  await printMessages(options.output, TopicSchema, topics, [
    { heading: 'TOPIC', cell: ({ name }) => name.slice('topics/'.length) },
    { heading: 'PARTITIONS', cell: ({ partitionCount }) => partitionCount },
    { heading: 'SIZE', cell: ({ sizeBytes }) => sizeCell(sizeBytes) },
    { heading: 'ALL REPLICAS', cell: ({ diskBytes }) => sizeCell(diskBytes) },
    ...(topics.some(({ tiered }) => tiered) ? [REMOTE_COLUMN] : []),
  ]);
}
