import { MIRROR_FEATURE, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { MIRROR_PRODUCER_IDS_FROM } from '@milena/mirror';
import { producerId, success, ZERO_OFFSET, type Failure, type Uuid } from '@milena/model';
import { isStoredInZookeeper } from '../cluster/feature-levels';
import { errorOf, type Decision } from '../decision';
import { linkSettingsError } from './link-settings-error';
import { singleDecision } from './mirror-decision';
import type { CreateMirrorLinkRequest, MirrorResponse } from './mirror-requests';

/** Every broker may connect to every broker of each source, and each link has its own metrics. */
const LINKS_MAX = 100;
const LINK_NAME = /^[a-zA-Z0-9._-]{1,249}$/;

/** Clusters with links draw one of these ranges, which all lie within the safe integers. */
const PRODUCER_ID_RANGES = { count: 2 ** 20, size: 2 ** 32 };

/** The inputs of `createMirrorLink` other than the image and the request. */
export interface CreateMirrorLinkContext {
  /** The id of this cluster. */
  readonly clusterId: string;
  readonly newLinkId: Uuid;
  /** Returns a uniformly random integer in [0, bound). */
  draw(bound: number): number;
}

/**
 * Creates a link (decision 88). The first link also moves the next producer id far above those of the source, whose
 * producers may come here with their ids. Fails with UNSUPPORTED_VERSION without `mirror.version`, DUPLICATE_RESOURCE if
 * the name is taken, POLICY_VIOLATION if there are too many links, and otherwise INVALID_REQUEST.
 */
export function createMirrorLink(
  image: MetadataImage,
  request: CreateMirrorLinkRequest,
  context: CreateMirrorLinkContext,
): Decision<MirrorResponse> {
  const { name, sourceClusterId, settings, validateOnly } = request;
  const error = unavailableError(image) ?? identityError(image, request, context) ?? linkSettingsError(settings);
  if (error !== undefined) return singleDecision({ ok: false, error }, validateOnly);
  const records: MetadataRecord[] = [
    { type: 'MirrorLinkRecord', name, id: context.newLinkId, version: 1, sourceClusterId, state: 'active', settings },
  ];
  if (image.nextProducerId < MIRROR_PRODUCER_IDS_FROM) {
    const { count, size } = PRODUCER_ID_RANGES;
    const nextProducerId = producerId(MIRROR_PRODUCER_IDS_FROM + context.draw(count) * size);
    records.push({ type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: ZERO_OFFSET, nextProducerId });
  }
  return singleDecision(success(records), validateOnly);
}

function unavailableError(image: MetadataImage): Failure | undefined {
  if (isStoredInZookeeper(image))
    return errorOf('UNSUPPORTED_VERSION', 'mirror topics require KRaft mode: finalize the migration from ZooKeeper');
  if (image.featureLevel(MIRROR_FEATURE) === 0) {
    const command = `milena features upgrade ${MIRROR_FEATURE}=1`;
    return errorOf('UNSUPPORTED_VERSION', `mirror topics require a feature level: run \`${command}\``);
  }
  if (image.mirrorLinks.size >= LINKS_MAX)
    return errorOf('POLICY_VIOLATION', `the cluster has ${LINKS_MAX} mirror links, which is the maximum`);
  return undefined;
}

function identityError(
  image: MetadataImage,
  { name, sourceClusterId }: CreateMirrorLinkRequest,
  { clusterId }: CreateMirrorLinkContext,
): Failure | undefined {
  if (!LINK_NAME.test(name))
    return errorOf('INVALID_REQUEST', "the name of a mirror link has 1 to 249 letters, digits, '.', '_' or '-'");
  if (image.mirrorLinkByName(name) !== undefined)
    return errorOf('DUPLICATE_RESOURCE', `mirror link '${name}' already exists`);
  if (sourceClusterId === '' || sourceClusterId.length > 255)
    return errorOf('INVALID_REQUEST', `the source of mirror link '${name}' has no valid cluster id`);
  if (sourceClusterId === clusterId)
    return errorOf('INVALID_REQUEST', `the source of mirror link '${name}' has this cluster's own id, ${clusterId}`);
  return undefined;
}
