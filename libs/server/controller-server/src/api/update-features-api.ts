import { updateFeaturesRpc } from '@milena/cluster-protocol';
import {
  KRAFT_VERSION_FEATURE,
  updateFeatures,
  type UpdateFeaturesContext,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
} from '@milena/controller';
import { failure, NO_OFFSET, success, type Result } from '@milena/model';
import type { QuorumController } from '../quorum-controller';
import type { ControllerApi } from './controller-api';

/** The controller's handler of UpdateFeatures requests. */
export const updateFeaturesApi: ControllerApi<UpdateFeaturesRequest, UpdateFeaturesResponse> = {
  rpc: updateFeaturesRpc,
  async handle(controller, request, origin) {
    const { defaults, options } = controller;
    const voterIds = options.metadataLog.describe().voters.map(({ id }) => id);
    const context: UpdateFeaturesContext = { defaults, voterIds };
    // No await between this and the decision below, so nothing is appended between the control record and its copy.
    const upgraded = raiseKraftVersion(controller, request, context);
    if (!upgraded.ok) return failedUpgrade(upgraded);
    const result = await controller.submit((image) => updateFeatures(image, request, context), {
      operation: 'update features',
      timeoutMs: request.timeoutMs,
      ...origin,
    });
    const { logger } = options.platform;
    if (result.ok && result.value.result.ok && !request.validateOnly) {
      for (const { name, level } of request.updates) logger.info('updated a feature level', { feature: name, level });
    }
    return result;
  },
};

/** Upgrades the quorum's kraft.version if the request includes it and the entire request is valid. */
function raiseKraftVersion(
  { epoch, latestImage, options }: QuorumController,
  request: UpdateFeaturesRequest,
  context: UpdateFeaturesContext,
): Result<void> {
  const wanted = request.updates.find(({ name }) => name === KRAFT_VERSION_FEATURE);
  if (wanted === undefined || epoch === undefined) return success(undefined);
  const checked = updateFeatures(latestImage, { ...request, validateOnly: true }, context).respond(undefined).result;
  if (!checked.ok) return success(undefined);
  const { validateOnly } = request;
  return options.metadataLog.upgradeKraftVersion({ epoch, version: wanted.level, validateOnly });
}

/** Maps a failed kraft.version upgrade: retriable errors fail the call, all others go into the response. */
function failedUpgrade({ error }: Extract<Result<void>, { readonly ok: false }>): Result<UpdateFeaturesResponse> {
  const { code, message } = error;
  if (code === 'NOT_CONTROLLER' || code === 'REQUEST_TIMED_OUT') return { ok: false, error };
  const result = failure(code, `feature ${KRAFT_VERSION_FEATURE} cannot be raised: ${message}`);
  return success({ result, metadataOffset: NO_OFFSET });
}
