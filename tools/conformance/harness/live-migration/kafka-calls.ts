// Single requests to one broker, without the retries and the metadata cache of a client library.
import type * as KafkaProtocol from '@milena/kafka-protocol';
import type { Api, Fields, Message, MessageInput } from '@milena/kafka-protocol';
import type * as Model from '@milena/model';
import { loadSource } from '../../../generate/load-source.ts';
import { expect } from '../process.ts';
import { kafkaConnection } from '../request-costs/kafka-connection.ts';

export const protocol: typeof KafkaProtocol = await loadSource('libs/format/kafka-protocol/src/index.ts');
const { ZERO_UUID }: Pick<typeof Model, 'ZERO_UUID'> = await loadSource('libs/foundation/model/src/uuid.ts');

/** Sends a request to a given broker, and returns the response. */
export type KafkaCall = <Request extends Fields, Response extends Fields>(
  api: Api<Request, Response>,
  body: MessageInput<Request>,
) => Promise<Message<Response>>;

/** Sends one request on a new connection, and returns the response. */
export async function callBroker<Request extends Fields, Response extends Fields>(
  address: string,
  api: Api<Request, Response>,
  body: MessageInput<Request>,
) {
  const connection = await kafkaConnection(address);
  return connection.call(api, body).finally(connection.close);
}

/** Like `callBroker`, but throws if the response has an error code at any depth. */
export async function callWithoutError<Request extends Fields, Response extends Fields>(
  address: string,
  api: Api<Request, Response>,
  body: MessageInput<Request>,
) {
  const response = await callBroker(address, api, body);
  const text = JSON.stringify(response);
  expect(!/"errorCode":(?!0)/.test(text), `${api.name} at ${address} returned ${text}`);
  return response;
}

/** A Metadata request for the named topics, or for all topics if `names` is omitted. */
export const metadataRequest = (names?: string[]) => ({
  topics: names?.map((name) => ({ name, topicId: ZERO_UUID })) ?? null,
  allowAutoTopicCreation: false,
});
