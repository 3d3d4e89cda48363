import { createClient, createRouterTransport, type HandlerContext } from '@connectrpc/connect';
import { TopicService } from '@milena/proto/admin/topic';
import { untracedReads } from './untraced-reads';

test('a read is marked as not sampled, and a change is left to the gateway to trace', async () => {
  const traceparents: (string | null)[] = [];
  const respond = (_request: unknown, { requestHeader }: HandlerContext) => {
    traceparents.push(requestHeader.get('traceparent'));
    return {};
  };
  const transport = createRouterTransport(
    (router) => router.service(TopicService, { listTopics: respond, createTopic: respond }),
    { transport: { interceptors: [untracedReads] } },
  );
  const topics = createClient(TopicService, transport);
  await topics.listTopics({});
  await topics.createTopic({});
  expect(traceparents).toEqual([expect.stringMatching(/^00-[\da-f]{32}-[\da-f]{16}-00$/), null]);
});
