// The handlers that create, update and delete links.
import { resourceId, topicName, type AdminCall, type AdminRequest, type AdminResponse } from '@milena/admin-api';
import { createMirrorLinkRpc, deleteMirrorLinkRpc, updateMirrorLinkRpc } from '@milena/cluster-protocol';
import type { MirrorConnection } from '@milena/metadata';
import { withLinkSecrets } from '@milena/mirror';
import { failure, isLoopbackHost, success, ZERO_UUID } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { MirrorService } from '@milena/proto/admin/mirror';
import type { GatewayContext } from '../gateway-context';
import { changeMirrors } from './change-mirrors';
import { readScope } from './link-scope';
import { applySettings, DEFAULT_SETTINGS } from './link-settings';
import { storedLinkMessage } from './mirror-messages';
import { acceptFindings, storedSettings, testSource } from './test-source';

type Service = typeof MirrorService;

const SELECTED_TOPICS_MAX = 1_000;
const NO_TOPICS_WARNING =
  "The link selects no topic yet. A pattern must match the whole name, as in 'orders.*', and the link's user needs DESCRIBE on the topic.";

export async function createMirrorLink(
  context: GatewayContext,
  request: AdminRequest<Service, 'createMirrorLink'>,
  call: AdminCall,
): AdminResponse<Service, 'createMirrorLink'> {
  const applied = applySettings(DEFAULT_SETTINGS, request.settings);
  if (!applied.ok) return applied;
  const metadata = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const name = resourceId(request.name);
  const settings = applied.value;
  const { validateOnly } = request;
  // No broker connects anywhere for a link that the controller would reject, such as one whose name is taken.
  const withoutSecrets = { ...settings, connection: withLinkSecrets(settings.connection, []) };
  const untested = { name, sourceClusterId: 'untested', settings: withoutSecrets, validateOnly: true };
  const checked = await changeMirrors(context, createMirrorLinkRpc, untested, call);
  if (!checked.ok) return checked;
  const source = await testSource(context, { image, settings, subject: { linkId: '', names: [] } }, call);
  if (!source.ok) return source;
  const findings = acceptFindings(source.value.findings, request);
  if (!findings.ok) return findings;
  const { clusterId: sourceClusterId, topics } = source.value;
  const written = await changeMirrors(
    context,
    createMirrorLinkRpc,
    { name, sourceClusterId, settings: storedSettings(settings, source.value), validateOnly },
    call,
  );
  if (!written.ok) return written;
  const latest = context.metadata();
  const created = latest.ok && !validateOnly ? latest.value.image.mirrorLinkByName(name) : undefined;
  const planned = { name, id: ZERO_UUID, version: 1, sourceClusterId, state: 'active', settings } as const;
  return success({
    mirrorLink: { ...storedLinkMessage(created ?? planned), uid: created?.id ?? '' },
    ...written.value,
    warnings: [...connectionWarnings(settings.connection), ...(topics.length === 0 ? [NO_TOPICS_WARNING] : [])],
    findings: findings.value,
    selectedTopics: topics.slice(0, SELECTED_TOPICS_MAX).map((topic) => topicName(topic.name)),
    selectedTopicCount: topics.length,
  });
}

export async function updateMirrorLink(
  context: GatewayContext,
  request: AdminRequest<Service, 'updateMirrorLink'>,
  call: AdminCall,
): AdminResponse<Service, 'updateMirrorLink'> {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return scope;
  const { image, link } = scope.value;
  if (request.version !== undefined && request.version !== BigInt(link.version))
    return failure(
      'INVALID_UPDATE_VERSION',
      `mirror link '${link.name}' has changed since version ${request.version}; try again`,
    );
  const applied = applySettings(link.settings, request.settings);
  if (!applied.ok) return applied;
  const settings = applied.value;
  const { validateOnly } = request;
  // Other settings can be changed while the source is down.
  const hasConnection = request.settings?.connection !== undefined;
  const source = hasConnection
    ? await testSource(context, { image, settings, subject: undefined }, call)
    : success({ clusterId: link.sourceClusterId, storedConnection: undefined });
  if (!source.ok) return source;
  if (source.value.clusterId !== link.sourceClusterId) {
    const message = `mirror link '${link.name}' mirrors cluster ${link.sourceClusterId}, but these brokers belong to cluster ${source.value.clusterId}; create another link for them`;
    return failure('INCONSISTENT_CLUSTER_ID', message);
  }
  const stored = storedSettings(settings, source.value);
  const change = { linkId: link.id, linkVersion: link.version, settings: stored, validateOnly };
  const written = await changeMirrors(context, updateMirrorLinkRpc, change, call);
  if (!written.ok) return written;
  return success({
    mirrorLink: storedLinkMessage({ ...link, settings, version: link.version + (validateOnly ? 0 : 1) }),
    ...written.value,
    warnings: hasConnection ? connectionWarnings(settings.connection) : [],
  });
}

export async function deleteMirrorLink(
  context: GatewayContext,
  request: AdminRequest<Service, 'deleteMirrorLink'>,
  call: AdminCall,
): AdminResponse<Service, 'deleteMirrorLink'> {
  const scope = await readScope(context, request, call);
  if (!scope.ok) return scope;
  const { validateOnly } = request;
  return changeMirrors(context, deleteMirrorLinkRpc, { linkId: scope.value.link.id, validateOnly }, call);
}

function connectionWarnings({ bootstrapServers, tls, sasl }: MirrorConnection): string[] {
  if (tls?.verifiesHostname === false)
    return ['Host names are not verified, so any holder of a certificate from a trusted CA can pose as the source.'];
  const isExposed =
    tls === undefined && sasl?.mechanism === 'PLAIN' && !bootstrapServers.every(({ host }) => isLoopbackHost(host));
  return isExposed ? ['Brokers send the PLAIN password to the source unencrypted. Use TLS, or a SCRAM mechanism.'] : [];
}
