import { restoreTopicsRpc, updateRestoreRpc } from '@milena/cluster-protocol';
import { restoreTopics, topicConfigRules, updateRestore } from '@milena/controller';
import type { ServiceHost } from '@milena/platform';
import type { QuorumController } from '../quorum-controller';
import { serveApi } from './controller-api';

/** Registers the controller's handlers of RestoreService. */
export function serveRestoreApis(host: ServiceHost, controller: QuorumController): void {
  const { platform, config } = controller.options;
  serveApi(host, controller, {
    rpc: updateRestoreRpc,
    handle: (_controller, request, origin) =>
      controller.submit((image) => updateRestore(image, request), {
        operation: 'update restore',
        timeoutMs: request.timeoutMs,
        ...origin,
      }),
  });
  serveApi(host, controller, {
    rpc: restoreTopicsRpc,
    handle: (_controller, request, origin) =>
      controller.submit(
        (image) =>
          restoreTopics(image, request, {
            defaults: controller.defaults,
            topicConfigs: topicConfigRules(image, config.server),
            draw: (bound) => platform.random.below(bound),
          }),
        { operation: 'restore topics', timeoutMs: request.timeoutMs, ...origin },
      ),
  });
}
