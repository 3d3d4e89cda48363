// The handlers of the reads of MirrorService.
import {
  enumField,
  listQuery,
  topicName,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
  type ListFields,
} from '@milena/admin-api';
import type { LinkTopic } from '@milena/mirror';
import { success, type Result } from '@milena/model';
import { MirrorTopic_StateSchema, type MirrorService } from '@milena/proto/admin/mirror';
import type { GatewayContext } from '../gateway-context';
import { indexesOf, readScope, topicsOfLink, type LinkScope } from './link-scope';
import { linkMessage, mirrorPartitionMessage, mirrorTopicMessage } from './mirror-messages';
import { topicProgress, type MirrorProgress } from './mirror-progress';
import { TOPIC_STATES } from './mirror-states';
import { queryMirrorStatus, queryScopeStatus } from './mirror-status';

type Service = typeof MirrorService;
type ListedTopic = LinkTopic & { readonly progress?: MirrorProgress };

const UNFILTERED = { filter: '', orderBy: '' };
const TOPIC_FIELDS: ListFields<ListedTopic> = {
  name: { type: 'string', of: (topic) => topicName(topic.name) },
  state: enumField(MirrorTopic_StateSchema, ({ mirror }) => TOPIC_STATES[mirror.state]),
  partition_count: { type: 'number', of: (topic) => topic.partitionCount },
  lag: { type: 'number', of: ({ progress }) => progress?.lag },
  stopped_partition_count: { type: 'number', of: ({ progress }) => progress?.stoppedPartitionCount },
};

export async function getMirrorLink(
  context: GatewayContext,
  request: AdminRequest<Service, 'getMirrorLink'>,
  call: AdminCall,
): AdminResponse<Service, 'getMirrorLink'> {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return scope;
  const status = await queryScopeStatus(context, scope.value, call);
  return success({ mirrorLink: linkMessage(scope.value, status, call), unreachable: status.unreachable });
}

export async function listMirrorLinks(
  context: GatewayContext,
  request: AdminRequest<Service, 'listMirrorLinks'>,
  call: AdminCall,
): AdminResponse<Service, 'listMirrorLinks'> {
  const query = listQuery<LinkScope['link']>(
    { ...request, ...UNFILTERED },
    { listing: 'mirrorLinks', fields: {}, key: ({ name }) => [name] },
  );
  if (!query.ok) return query;
  const metadata = await context.read(request, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const { items, ...page } = query.value.page(image.mirrorLinks.values());
  const scopes = items.map((link) => ({ image, link, topics: topicsOfLink(image, link) }));
  const topics = scopes.flatMap((scope) => scope.topics.map(({ mirror }) => mirror));
  const status = await queryMirrorStatus(context, image, { linkIds: items.map(({ id }) => id), topics }, call);
  return success({
    mirrorLinks: scopes.map((scope) => linkMessage(scope, status, call)),
    ...page,
    unreachable: status.unreachable,
  });
}

export async function listMirrorTopics(
  context: GatewayContext,
  request: AdminRequest<Service, 'listMirrorTopics'>,
  call: AdminCall,
): AdminResponse<Service, 'listMirrorTopics'> {
  const listing = [request.parent, 'topics', ...request.topics].join();
  const query = listQuery(request, { listing, fields: TOPIC_FIELDS, key: (topic) => [topic.name] });
  if (!query.ok) return query;
  const visible = await readVisible(context, request, call);
  if (!visible.ok) return visible;
  const scope = visible.value;
  const needsAll = query.value.uses('lag') || query.value.uses('stopped_partition_count');
  const ofAll = needsAll ? await queryScopeStatus(context, scope, call) : undefined;
  const listed = scope.topics.map((each): ListedTopic =>
    ofAll ? { ...each, progress: topicProgress(scope.image, ofAll, each) } : each,
  );
  const { items, ...page } = query.value.page(listed);
  const status = ofAll ?? (await queryScopeStatus(context, { ...scope, topics: items }, call));
  const mirrorTopics = items.map((each) => mirrorTopicMessage(scope, status, each));
  return success({ mirrorTopics, ...page, unreachable: status.unreachable });
}

export async function listMirrorPartitions(
  context: GatewayContext,
  request: AdminRequest<Service, 'listMirrorPartitions'>,
  call: AdminCall,
): AdminResponse<Service, 'listMirrorPartitions'> {
  const listing = [request.parent, 'partitions', ...request.topics].join();
  const key = ({ of, index }: { readonly of: LinkTopic; readonly index: number }) => [of.name, index];
  const query = listQuery({ ...request, ...UNFILTERED }, { listing, fields: {}, key });
  if (!query.ok) return query;
  const visible = await readVisible(context, request, call);
  if (!visible.ok) return visible;
  const scope = visible.value;
  const { items, ...page } = query.value.page(
    scope.topics.flatMap((of) => indexesOf(of).map((index) => ({ of, index }))),
  );
  const status = await queryScopeStatus(context, { ...scope, topics: [...new Set(items.map(({ of }) => of))] }, call);
  const mirrorPartitions = items.map(({ of, index }) => mirrorPartitionMessage(scope, status, of, index));
  return success({ mirrorPartitions, ...page, unreachable: status.unreachable });
}

/** The topics of a list request that the caller may describe. A caller that can promote a topic must see the outcome. */
async function readVisible(
  context: GatewayContext,
  request: AdminRequest<Service, 'listMirrorTopics' | 'listMirrorPartitions'>,
  call: AdminCall,
): Promise<Result<LinkScope>> {
  const { access } = call;
  const scope = await readScope(context, { ...request, name: request.parent }, call);
  if (!scope.ok || access.may('ALTER', 'CLUSTER')) return scope;
  return success({
    ...scope.value,
    topics: scope.value.topics.filter((topic) => access.may('DESCRIBE', 'TOPIC', topic.name)),
  });
}
