import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { METADATA_PARTITION, type TopicPartition } from '@milena/model';
import { defineRpc, type Method, type Rpc, type WireForm } from '../rpc';

/**
 * Builds a method of RaftService. Every request is addressed to the metadata log: the encoder sets `topicPartition`,
 * and the decoder throws MalformedInput if it names another partition.
 */
export function defineRaftRpc<Input extends DescMessage, Request, Output extends DescMessage, Response>(
  method: Method<Input, Output>,
  request: WireForm<NoInfer<Input>, Request>,
  response: WireForm<NoInfer<Output>, Response>,
): Rpc<Request, Response> {
  const addressed: WireForm<Input, Request> = {
    toWire: (core) => ({ ...request.toWire(core), topicPartition: METADATA_PARTITION }),
    fromWire(message: MessageShape<Input> & { readonly topicPartition?: TopicPartition }) {
      const { topic, partition } = message.topicPartition ?? {};
      if (topic !== METADATA_PARTITION.topic || partition !== METADATA_PARTITION.partition) {
        throw new MalformedInput(`not the metadata log: ${topic}-${partition}`);
      }
      return request.fromWire(message);
    },
  };
  return defineRpc(method, addressed, response);
}
