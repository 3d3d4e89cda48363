import { ReadConsistency } from '@milena/proto/admin/consistency';
import { broker, GatewayFixture, topic } from './testing/gateway-fixture';

describe('a gateway', () => {
  it('serves no read before it has caught up with a quorum', async () => {
    const fixture = new GatewayFixture();
    fixture.log.isLive = false;
    fixture.log.commit(topic('orders', 1, [1]));
    expect(await fixture.pollReadiness(10)).toBe(false);
    const early = await fixture.call('TopicService/GetTopic', { name: 'topics/orders' });
    expect(early.failure?.code).toBe('BROKER_NOT_AVAILABLE');
    fixture.log.isLive = true;
    expect(await fixture.pollReadiness(2)).toBe(true);
    expect((await fixture.call('TopicService/GetTopic', { name: 'topics/orders' })).failure).toBeUndefined();
  });

  it('is not ready while its image is behind the committed records', async () => {
    const fixture = new GatewayFixture();
    fixture.log.commit([broker(1), ...topic('orders', 1, [1])], { sendsAssignment: false });
    expect(await fixture.pollReadiness(3)).toBe(false);
    fixture.log.commit([broker(2)], { sendsAssignment: false });
    expect(await fixture.pollReadiness(3)).toBe(false);
    fixture.log.catchUp();
    expect(await fixture.pollReadiness()).toBe(true);
  });

  it('is ready although the log ends with control records', async () => {
    const fixture = new GatewayFixture();
    fixture.log.commit([broker(1)]);
    fixture.log.beginEpoch(102, 4);
    expect(await fixture.pollReadiness(2)).toBe(true);
  });

  it('keeps serving stale reads when the quorum is lost, but is not ready', async () => {
    const fixture = await GatewayFixture.with(topic('orders', 1, [1]));
    expect(await fixture.pollReadiness()).toBe(true);
    fixture.log.isLive = false;
    expect(await fixture.pollReadiness()).toBe(false);
    const stale = { name: 'topics/orders', readConsistency: ReadConsistency.STALE };
    expect((await fixture.call('TopicService/GetTopic', stale)).failure).toBeUndefined();
    fixture.log.isLive = true;
    fixture.log.leaderInfo = { leaderId: undefined, epoch: 4 };
    expect(await fixture.pollReadiness()).toBe(false);
  });
});
