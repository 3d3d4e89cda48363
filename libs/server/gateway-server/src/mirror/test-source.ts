// The test of a link's source by a broker, and the preflight check that comes with it.
import type { AdminCall } from '@milena/admin-api';
import { mirrorCoordinatorRpcs, type Plain } from '@milena/cluster-protocol';
import { isActiveBroker, isReadOnlyMirror, type MetadataImage, type MirrorLinkSettings } from '@milena/metadata';
import { linkCoordinator, sourceUnavailableFinding, type PreflightFinding } from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import type { TestMirrorSourceResponse } from '@milena/proto/broker/broker_mirror_coordinator';
import type { GatewayContext } from '../gateway-context';
import type { LinkScope } from './link-scope';

const TEST_TIMEOUT_MS = 30_000;

interface SourceTest {
  readonly image: MetadataImage;
  readonly settings: MirrorLinkSettings;
  /** The link, if it exists, and the topics that are to be promoted. Undefined to run no preflight check. */
  readonly subject: { readonly linkId: string; readonly names: readonly string[] } | undefined;
}

/** Makes the first broker that is available connect to the source. Fails with INVALID_REQUEST if it cannot mirror it. */
export async function testSource(
  context: GatewayContext,
  { image, settings, subject }: SourceTest,
  call: AdminCall,
): Promise<Result<Plain<TestMirrorSourceResponse>>> {
  const { connection, topics, mirrorsAcls, mirrorsQuotas, mirrorsSchemas, replicationFactor } = settings;
  const preflight = subject && { ...subject, mirrorsAcls, mirrorsQuotas, mirrorsSchemas, replicationFactor };
  const request = { connection, topics, ...(preflight && { preflight }) };
  const brokerIds = image.brokers().flatMap((broker) => (isActiveBroker(broker) ? broker.id : []));
  // Only the coordinator of a link knows what its rounds could not sync.
  const coordinatorId = subject && subject.linkId !== '' ? linkCoordinator(image, subject.linkId) : undefined;
  for (const id of new Set(coordinatorId === undefined ? brokerIds : [coordinatorId, ...brokerIds])) {
    const response = await context.callBroker(
      id,
      mirrorCoordinatorRpcs.testMirrorSource,
      request,
      call,
      TEST_TIMEOUT_MS,
    );
    if (!response.ok && response.error.code === 'BROKER_NOT_AVAILABLE') continue;
    if (!response.ok || response.value.rejection === '') return response;
    return failure('INVALID_REQUEST', `broker ${id} cannot mirror this source: ${response.value.rejection}`);
  }
  return failure('BROKER_NOT_AVAILABLE', 'no broker is available to connect to the source cluster');
}

/** Returns the tested settings with the secrets that the broker has encrypted. The controller rejects other secrets. */
export function storedSettings(
  settings: MirrorLinkSettings,
  { storedConnection }: Pick<Plain<TestMirrorSourceResponse>, 'storedConnection'>,
): MirrorLinkSettings {
  if (storedConnection === undefined) return settings;
  return { ...settings, connection: { tls: undefined, sasl: undefined, ...storedConnection } };
}

/** Runs the preflight check for the promotion of the named topics, or of the whole link. */
export async function promotionFindings(
  context: GatewayContext,
  { image, link, topics, isNamed }: LinkScope & { readonly isNamed: boolean },
  call: AdminCall,
): Promise<readonly PreflightFinding[]> {
  // A repeated request has nothing left to promote, and the source may be gone.
  const isFinal = link.state === 'promoted' || link.state === 'failed-over';
  if (isFinal || (isNamed && !topics.some(({ mirror }) => isReadOnlyMirror(mirror)))) return [];
  const subject = { linkId: link.id, names: isNamed ? topics.map(({ name }) => name) : [] };
  const source = await testSource(context, { image, settings: link.settings, subject }, call);
  if (!source.ok) return [sourceUnavailableFinding(source.error.message)];
  const { clusterId, findings } = source.value;
  if (clusterId === link.sourceClusterId) return findings;
  return [sourceUnavailableFinding(`the link's address belongs to cluster ${clusterId}, not ${link.sourceClusterId}`)];
}

/** Returns the `findings` field of a response. Without `validateOnly`, a blocking one fails with POLICY_VIOLATION. */
export function acceptFindings(
  found: readonly PreflightFinding[],
  { accept, validateOnly }: { readonly accept: readonly string[]; readonly validateOnly: boolean },
) {
  const findings = found.map(({ code, isBlocking, message }) => ({
    code,
    blocking: isBlocking && !accept.includes(code),
    message,
  }));
  const blocking = findings.filter((each) => each.blocking);
  if (validateOnly || blocking.length === 0) return success(findings);
  const texts = blocking.map(({ code, message }) => `[${code}] ${message}`).join(' ');
  const options = blocking.map(({ code }) => `--accept ${code}`).join(' ');
  return failure(
    'POLICY_VIOLATION',
    `the preflight check failed, and nothing was changed. ${texts} To continue anyway: ${options}`,
  );
}
