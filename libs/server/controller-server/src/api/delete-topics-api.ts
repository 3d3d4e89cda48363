import { deleteTopicsRpc } from '@milena/cluster-protocol';
import { deleteTopics, type DeleteTopicsRequest, type DeleteTopicsResponse } from '@milena/controller';
import { failure } from '@milena/model';
import type { ControllerApi } from './controller-api';

/** Brokers send far fewer topics at a time, except for the repeats of one topic that a Kafka request can hold. */
const TOPICS_MAX = 25_000;

/** The controller's handler of DeleteTopics requests. */
export const deleteTopicsApi: ControllerApi<DeleteTopicsRequest, DeleteTopicsResponse> = {
  rpc: deleteTopicsRpc,
  async handle(controller, request, origin) {
    if (request.topics.length > TOPICS_MAX)
      return failure(
        'INVALID_REQUEST',
        `the request has ${request.topics.length} topics, more than the maximum of ${TOPICS_MAX}`,
      );
    const { defaults } = controller;
    const result = await controller.submit((image) => deleteTopics(image, request, { defaults }), {
      operation: 'delete topics',
      timeoutMs: request.timeoutMs,
      ...origin,
    });
    for (const { name, topicId, result: outcome } of result.ok ? result.value.topics : []) {
      if (outcome.ok) controller.options.platform.logger.info('deleted a topic', { topic: name, topicId });
    }
    return result;
  },
};
