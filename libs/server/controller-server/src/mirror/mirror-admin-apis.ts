import {
  changeMirrorStateRpc,
  createMirrorLinkRpc,
  deleteMirrorLinkRpc,
  updateMirrorLinkRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import {
  changeMirrorState,
  createMirrorLink,
  deleteMirrorLink,
  updateMirrorLink,
  type ChangeMirrorStateRequest,
  type Decision,
  type MirrorAdminRequest,
  type MirrorResponse,
} from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { NO_OFFSET, randomUuid, type Result, type Uuid } from '@milena/model';
import { submitInParts } from '../admin/submit-in-parts';
import type { ControllerApi } from '../api/controller-api';
import type { ControllerServerOptions } from '../controller-server-options';
import type { QuorumController } from '../quorum-controller';

/** Names a link: by name in the request that creates it, and by id in all others. */
type LinkReference = { readonly name: string } | { readonly linkId: Uuid };

/** The controller's handler of CreateMirrorLink requests. */
export const createMirrorLinkApi = linkApi(
  createMirrorLinkRpc,
  { operation: 'create mirror link', message: 'created a mirror link' },
  (image, request, { config, platform: { random } }) =>
    createMirrorLink(image, request, {
      clusterId: config.clusterId,
      newLinkId: randomUuid((count) => random.bytes(count)),
      draw: (bound) => random.below(bound),
    }),
);

/** The controller's handler of UpdateMirrorLink requests. */
export const updateMirrorLinkApi = linkApi(
  updateMirrorLinkRpc,
  { operation: 'update mirror link', message: 'updated a mirror link' },
  updateMirrorLink,
);

/** The controller's handler of DeleteMirrorLink requests. */
export const deleteMirrorLinkApi = linkApi(
  deleteMirrorLinkRpc,
  { operation: 'delete mirror link', message: 'deleted a mirror link' },
  deleteMirrorLink,
);

/** The controller's handler of ChangeMirrorState requests. */
export const changeMirrorStateApi: ControllerApi<ChangeMirrorStateRequest, MirrorResponse> = {
  rpc: changeMirrorStateRpc,
  async handle(controller, request, origin) {
    const { clock, logger } = controller.options.platform;
    const { change, topicIds, timeoutMs } = request;
    const link = linkName(request, controller.latestImage);
    const wallMs = Math.floor(clock.wallMs());
    const result = await submitInParts(controller, (image) => changeMirrorState(image, request, wallMs), {
      operation: 'change mirror state',
      yieldsOn: [linkKey(request, controller.latestImage)],
      timeoutMs,
      ...origin,
    });
    if (!result.ok) controller.linkChanges.wake();
    if (hasChanged(result)) {
      const topics = topicIds.length === 0 ? 'all' : topicIds.length;
      logger.info('changed the state of mirror topics', { link, action: change.action, topics });
    }
    return result;
  },
};

/** The resource key of a link, for the request fence. */
export function linkKey(reference: LinkReference, image: MetadataImage): string {
  return `mirror link:${linkName(reference, image)}`;
}

function linkApi<Request extends MirrorAdminRequest & LinkReference>(
  rpc: Rpc<Request, MirrorResponse>,
  { operation, message }: { readonly operation: string; readonly message: string },
  decideOn: (image: MetadataImage, request: Request, options: ControllerServerOptions) => Decision<MirrorResponse>,
): ControllerApi<Request, MirrorResponse> {
  return {
    rpc,
    async handle(controller: QuorumController, request, origin) {
      const { options, latestImage } = controller;
      const result = await controller.submit((image) => decideOn(image, request, options), {
        operation,
        timeoutMs: request.timeoutMs,
        ...origin,
      });
      if (hasChanged(result)) options.platform.logger.info(message, { link: linkName(request, latestImage) });
      return result;
    },
  };
}

function linkName(reference: LinkReference, image: MetadataImage): string {
  return 'name' in reference ? reference.name : (image.mirrorLink(reference.linkId)?.name ?? reference.linkId);
}

function hasChanged(result: Result<MirrorResponse>): boolean {
  return result.ok && result.value.metadataOffset !== NO_OFFSET;
}
