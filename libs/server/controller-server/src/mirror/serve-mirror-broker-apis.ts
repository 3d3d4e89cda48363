import {
  completeMirrorPromotionRpc,
  failMirrorTopicsRpc,
  replaceSchemasTopicRpc,
  reportMirrorPartitionsRpc,
  syncMirroredAclsRpc,
  syncMirroredQuotasRpc,
  syncMirrorTopicsRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import {
  completeMirrorPromotion,
  failMirrorTopics,
  replaceSchemasTopic,
  reportMirrorPartitions,
  syncMirroredAcls,
  syncMirroredQuotas,
  syncMirrorTopics,
  topicConfigRules,
  type Decision,
} from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { ServiceHost } from '@milena/platform';
import { submitInParts } from '../admin/submit-in-parts';
import { serveApi } from '../api/controller-api';
import { newTopicId } from '../api/create-topics-api';
import type { QuorumController } from '../quorum-controller';

/**
 * Registers the handlers of the MirrorControlService requests that link coordinators and partition leaders send. Each
 * request names the versions or epochs that its sender has seen, so a late or repeated one needs no request fence.
 */
export function serveMirrorBrokerApis(host: ServiceHost, controller: QuorumController): void {
  const { platform, config } = controller.options;
  const wallMs = (): number => Math.floor(platform.clock.wallMs());
  const serve = <Request, Response>(
    rpc: Rpc<Request, Response>,
    operation: string,
    decide: (image: MetadataImage, request: Request, wallMs: number) => Decision<Response>,
  ): void =>
    serveApi(host, controller, {
      rpc,
      handle: (_controller, request, { trace }) =>
        controller.submit((image) => decide(image, request, wallMs()), { operation, ...(trace && { trace }) }),
    });
  serve(reportMirrorPartitionsRpc, 'report mirror partitions', reportMirrorPartitions);
  serve(failMirrorTopicsRpc, 'fail mirror topics', failMirrorTopics);
  serve(syncMirroredAclsRpc, 'sync mirrored ACLs', syncMirroredAcls);
  serve(syncMirroredQuotasRpc, 'sync mirrored quotas', syncMirroredQuotas);
  serve(replaceSchemasTopicRpc, 'replace schemas topic', (image, request) =>
    replaceSchemasTopic(image, request, { newTopicId: newTopicId(controller), wallMs: wallMs() }),
  );
  serve(syncMirrorTopicsRpc, 'sync mirror topics', (image, request) =>
    syncMirrorTopics(image, request, {
      defaults: controller.defaults,
      server: config.server,
      topicConfigs: topicConfigRules(image, config.server),
      draw: (bound) => platform.random.below(bound),
      newTopicId: () => newTopicId(controller),
      wallMs: wallMs(),
    }),
  );
  serveApi(host, controller, {
    rpc: completeMirrorPromotionRpc,
    handle: (_controller, request, { trace }) =>
      submitInParts(controller, (image) => completeMirrorPromotion(image, request, wallMs()), {
        operation: 'complete mirror promotion',
        yieldsOn: [],
        timeoutMs: request.timeoutMs,
        ...(trace && { trace }),
      }),
  });
}
