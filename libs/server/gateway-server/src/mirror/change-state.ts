import type { AdminCall, AdminRequest } from '@milena/admin-api';
import { changeMirrorStateRpc } from '@milena/cluster-protocol';
import type { MirrorChange } from '@milena/controller';
import { isReadOnlyMirror, type MetadataImage, type MirrorTopic } from '@milena/metadata';
import { nextTopicState } from '@milena/mirror';
import { NO_OFFSET, offset, randomUuid, success } from '@milena/model';
import type { MirrorService } from '@milena/proto/admin/mirror';
import type { GatewayContext } from '../gateway-context';
import { requestedMs } from '../requests/timestamp-field';
import { changeMirrors } from './change-mirrors';
import { indexesOf, readScope, type LinkScope } from './link-scope';
import { partitionProgress } from './mirror-progress';
import { queryScopeStatus } from './mirror-status';
import { acceptFindings, promotionFindings } from './test-source';

const DEFAULT_IDLE_MS = 5_000;

interface StateRequest {
  readonly name: string;
  readonly topics: readonly string[];
  readonly validateOnly: boolean;
}

type PromoteRequest = AdminRequest<typeof MirrorService, 'promoteMirror'>;

/** The handler of PromoteMirror. */
export async function promoteMirror(context: GatewayContext, request: PromoteRequest, call: AdminCall) {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return scope;
  const found = await promotionFindings(context, { ...scope.value, isNamed: request.topics.length > 0 }, call);
  const findings = acceptFindings(found, request);
  if (!findings.ok) return findings;
  // The check may have taken seconds, so `changeState` reads the topics again.
  const changed = await changeState(context, request, call, () => promoteChange(context, request, call));
  return changed.ok ? success({ ...changed.value, findings: findings.value }) : changed;
}

/** The handler of PauseMirror, ResumeMirror and FailoverMirror, and the last step of PromoteMirror. */
export async function changeState(
  context: GatewayContext,
  request: StateRequest,
  call: AdminCall,
  changeOf: (scope: LinkScope) => MirrorChange | Promise<MirrorChange>,
) {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return scope;
  const { image, link, topics } = scope.value;
  const isNamed = request.topics.length > 0;
  const topicIds = isNamed ? topics.map((topic) => topic.id) : [];
  const change = await changeOf(scope.value);
  const { validateOnly } = request;
  const written = await changeMirrors(
    context,
    changeMirrorStateRpc,
    { linkId: link.id, topicIds, change, validateOnly },
    call,
  );
  if (!written.ok) return written;
  // The controller resumes a failed topic only if the request names it.
  const reached = topics.filter(({ mirror }) => isNamed || change.action !== 'resume' || mirror.state !== 'failed');
  // A repeated promotion of a link does not reach the topics that it has left out.
  if (link.state === 'promoted' && change.action === 'promote') return success({ topicCount: 0, ...written.value });
  const topicCount = reached.filter(({ mirror }) => isAffected(image, mirror, change)).length;
  return success({ topicCount, ...written.value });
}

function isAffected(image: MetadataImage, { topicId, state }: MirrorTopic, change: MirrorChange): boolean {
  const next = nextTopicState(state, change.action);
  if (next !== state) return next !== undefined;
  if (change.action !== 'resume') return false;
  const stops = [...image.mirrorPartitions(topicId)].flatMap(([, { stop }]) => stop ?? []);
  const resumes = {
    'source-truncated': change.truncates,
    'invalid-batch': true,
    'tombstones-expired': change.acceptsMissedTombstones,
  };
  return stops.some(({ reason }) => resumes[reason]);
}

/** A new promotion. The link coordinator continues the trace of the call. */
function promoteChange(
  { platform }: GatewayContext,
  { idleDuration, accept }: PromoteRequest,
  call: AdminCall,
): MirrorChange {
  const promotion = {
    id: randomUuid((count) => platform.random.bytes(count)),
    requestedAtMs: Math.floor(platform.clock.wallMs()),
    idleMs: idleDuration === undefined ? DEFAULT_IDLE_MS : requestedMs(idleDuration),
    traceparent: call.trace?.traceparent ?? '',
    skipsTakenNames: accept.includes('TOPIC_NAME_TAKEN'),
  };
  return { action: 'promote', promotion };
}

/** A failover with the end offsets that brokers know. The leaders later replace the mirror's with exact ones. */
export async function failoverChange(
  context: GatewayContext,
  scope: LinkScope,
  call: AdminCall,
): Promise<MirrorChange> {
  const topics = scope.topics.filter(({ mirror }) => isReadOnlyMirror(mirror));
  const status = await queryScopeStatus(context, { ...scope, topics }, call);
  const stored = (value: number | undefined) => (value === undefined ? NO_OFFSET : offset(value));
  const cutovers = topics.map((each) => ({
    topicId: each.id,
    partitions: indexesOf(each).map((index) => {
      const { endOffset, sourceEndOffset } = partitionProgress(scope.image, status, each, index);
      return {
        mirrorEndOffset: stored(endOffset),
        sourceEndOffset: stored(sourceEndOffset),
        mirrorStableOffset: NO_OFFSET,
      };
    }),
  }));
  return { action: 'failover', cutovers };
}
