import { decide } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { failure } from '@milena/model';
import type { ControllerApi } from '../api/controller-api';
import type { QuorumController } from '../quorum-controller';
import { OVERTAKEN } from './request-fence';

/** The resources, by key, over which an admin request conflicts with others. */
export interface Conflicts {
  /** The request must not be executed after a later request that changes one of these resources. */
  readonly yieldsOn: readonly string[];
  /** The resources on which earlier requests must yield to this one. */
  readonly changes: readonly string[];
}

/**
 * Wraps the handler of a request that changes the cluster for an administrator. A request that a later one has overtaken
 * fails with INVALID_UPDATE_VERSION and changes nothing. A caller that still waits for it sends it again. During a
 * migration, the response waits until ZooKeeper has the change, so that a forced rollback cannot lose it.
 */
export function adminApi<Request extends object, Response>(
  api: ControllerApi<Request, Response>,
  conflictsOf: (request: Request, image: MetadataImage) => Conflicts,
): ControllerApi<Request, Response> {
  return {
    ...api,
    async handle(controller, request, { metadataOffset, ...origin }) {
      const isDryRun = 'validateOnly' in request && request.validateOnly === true;
      if (isDryRun || !controller.isActive) return api.handle(controller, request, origin);
      if (!admit(controller, conflictsOf(request, controller.latestImage), metadataOffset))
        return failure('INVALID_UPDATE_VERSION', OVERTAKEN);
      const result = await api.handle(controller, request, origin);
      const error = result.ok ? await controller.migration.unwrittenError() : undefined;
      return error === undefined ? result : { ok: false, error };
    },
  };
}

function admit(controller: QuorumController, conflicts: Conflicts, metadataOffset: number | undefined): boolean {
  const { requestFence, latestImage, options } = controller;
  const highWatermark = options.metadataLog.highWatermark() ?? 0;
  const fence = requestFence.of(conflicts.yieldsOn);
  if (metadataOffset === undefined || metadataOffset > fence) {
    requestFence.raise(conflicts.changes, highWatermark);
    return true;
  }
  // The later request wrote nothing. No retry can pass its fence until the log has advanced.
  if (highWatermark <= fence && latestImage === controller.committedImage)
    controller.submitInBackground('write a no-op record', () => decide([{ type: 'NoOpRecord' }], undefined));
  return false;
}
