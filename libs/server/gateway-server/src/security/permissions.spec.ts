import { GatewayScene, topic } from '../testing/gateway-scene';

it('refuses every method to a caller without ACLs, but for the features and an empty list of topics', async () => {
  const scene = new GatewayScene({ 'authorizer.class.name': 'any' });
  scene.log.commit(topic('orders', 1, [1]));
  await scene.look(2);
  const open = [];
  for (const { method } of scene.gateway.methods) {
    const { failure } = await scene.call(`${method.parent.name}/${method.name}`);
    if (failure?.code.endsWith('_AUTHORIZATION_FAILED') !== true) open.push(method.name);
  }
  expect(open.sort()).toEqual(['GetFeature', 'ListFeatures', 'ListTopics']);
  expect(await scene.call('TopicService/ListTopics')).not.toHaveProperty('topics');
});
