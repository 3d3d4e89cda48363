import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { METADATA_PARTITION, type TopicPartition } from '@milena/model';
import { defineRpc, type Rpc, type WireForm } from '../rpc';

/**
 * Builds a method of RaftService. Every request is addressed to the metadata log: the encoder sets `topicPartition`,
 * and the decoder throws MalformedInput if it names another partition.
 */
export function defineRaftRpc<RequestSchema extends DescMessage, Request, ResponseSchema extends DescMessage, Response>(
  method: string,
  request: WireForm<RequestSchema, Request>,
  response: WireForm<ResponseSchema, Response>,
): Rpc<Request, Response> {
  const addressed: WireForm<RequestSchema, Request> = {
    schema: request.schema,
    toWire: (core) => ({ ...request.toWire(core), topicPartition: METADATA_PARTITION }),
    fromWire(message: MessageShape<RequestSchema> & { readonly topicPartition?: TopicPartition }) {
      const { topic, partition } = message.topicPartition ?? {};
      if (topic !== METADATA_PARTITION.topic || partition !== METADATA_PARTITION.partition) {
        throw new MalformedInput(`not the metadata log: ${topic}-${partition}`);
      }
      return request.fromWire(message);
    },
  };
  return defineRpc(`raft.v1.RaftService/${method}`, addressed, response);
}
