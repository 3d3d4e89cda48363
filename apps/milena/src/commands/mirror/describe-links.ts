import { dataText, idIn, tableText, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, messageJson, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import {
  MirrorLinkSchema,
  MirrorPartitionSchema,
  MirrorService,
  MirrorTopicSchema,
  type MirrorTopic,
} from '@milena/proto/admin/mirror';
import { warnOfUnreachable } from '../warn-of-unreachable';
import { partitionsOf, topicsOf, withScope, type ScopeOptions } from './mirror-scope';
import { linesText, LINK_COLUMNS, linkText, PARTITION_COLUMNS, TOPIC_COLUMNS } from './mirror-text';

/** The number of topics that a note names. */
const NAMED_MAX = 5;

/** `milena mirror list`. */
export async function listLinks(options: GatewayOptions): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(MirrorService).listMirrorLinks(page)),
  );
  const links = pages.flatMap(({ mirrorLinks }) => mirrorLinks);
  await printMessages(options.output, MirrorLinkSchema, links, LINK_COLUMNS);
  warnOfUnreachable(pages);
}

/** `milena mirror describe`. */
export async function describeLink(
  link: string,
  options: ScopeOptions & { readonly partitions: boolean },
): Promise<void> {
  const [{ mirrorLink }, topics, partitions] = await withScope(link, options, (scope) =>
    Promise.all([
      scope.client.getMirrorLink({ name: scope.name }),
      topicsOf(scope),
      options.partitions ? partitionsOf(scope) : undefined,
    ]),
  );
  if (mirrorLink === undefined) return;
  if (options.output !== 'table') {
    const data = {
      mirrorLink: messageJson(MirrorLinkSchema, mirrorLink),
      mirrorTopics: topics.map((each) => messageJson(MirrorTopicSchema, each)),
      ...(partitions && { mirrorPartitions: partitions.map((each) => messageJson(MirrorPartitionSchema, each)) }),
    };
    return void process.stdout.write(await dataText(options.output, data));
  }
  const parts = [
    linkText(mirrorLink),
    tableText(topics, TOPIC_COLUMNS),
    notesText(topics),
    partitions && tableText(partitions, PARTITION_COLUMNS),
  ];
  process.stdout.write(parts.filter(Boolean).join('\n'));
}

/** The errors of the topics, and what their promotions wait for. Topics with the same text share a line. */
function notesText(topics: readonly MirrorTopic[]): string {
  const byNote = new Map<string, string[]>();
  for (const { name, errorMessage, waitingFor } of topics) {
    for (const note of [errorMessage, waitingFor && `Waiting: ${waitingFor}`].filter(Boolean)) {
      const names = byNote.get(note) ?? [];
      byNote.set(note, names);
      names.push(idIn('topics', name));
    }
  }
  return linesText(
    [...byNote].map(([note, names]) => {
      const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
      return `${names.slice(0, NAMED_MAX).join(', ')}${more}: ${note}`;
    }),
  );
}
