import { offset } from '@milena/model';
import { Scenario, SESSION_TIMEOUT_MS } from '../testing/scenario';
import { BrokerSessions } from './broker-sessions';

function setUp(brokers = 2) {
  const scenario = new Scenario();
  for (let id = 1; id <= brokers; id++) scenario.start(id);
  const sessions = new BrokerSessions(SESSION_TIMEOUT_MS);
  const broker = (id: number) => scenario.image.broker(id)!;
  const expired = (nowMs: number) => sessions.expired(scenario.image, nowMs).map(({ id }) => id);
  return { scenario, sessions, broker, expired };
}

describe('broker sessions', () => {
  it('restart for every unfenced broker when a controller becomes active', () => {
    const { scenario, sessions, broker, expired } = setUp();
    sessions.contact(broker(1), 0);
    sessions.restart(scenario.image, 50_000);
    expect(expired(50_000 + SESSION_TIMEOUT_MS - 1)).toEqual([]);
    expect(expired(50_000 + SESSION_TIMEOUT_MS)).toEqual([1, 2]);
  });

  it('expire relative to the last contact', () => {
    const { scenario, sessions, broker, expired } = setUp();
    sessions.restart(scenario.image, 0);
    sessions.contact(broker(2), 5000);
    expect(expired(SESSION_TIMEOUT_MS)).toEqual([1]);
    expect(sessions.isAlive(broker(2), SESSION_TIMEOUT_MS)).toBe(true);
  });

  it('belong to one registration: the next one starts a new session, even with a lower epoch', () => {
    const { sessions, broker } = setUp();
    const former = { ...broker(1), epoch: offset(2 ** 32) };
    sessions.contact(former, 50);
    sessions.contact(broker(1), 100);
    expect(sessions.isAlive(former, 100)).toBe(false);
    expect(sessions.isAlive(broker(1), 100)).toBe(true);
    expect(sessions.isAlive(broker(1), 100 + SESSION_TIMEOUT_MS)).toBe(false);
  });

  it('remember replaced incarnations until a controller failover', () => {
    const { scenario, sessions, broker } = setUp();
    const former = broker(1);
    sessions.contact(former, 0);
    scenario.register(1, { clean: true });
    sessions.contact(broker(1), 100);
    expect(sessions.wasReplaced(1, former.incarnationId)).toBe(true);
    expect(sessions.wasReplaced(1, broker(1).incarnationId)).toBe(false);
    expect(sessions.wasReplaced(2, former.incarnationId)).toBe(false);
    sessions.restart(scenario.image, 300);
    expect(sessions.wasReplaced(1, former.incarnationId)).toBe(false);
  });

  it('do not expire for fenced brokers', () => {
    const { scenario, expired } = setUp();
    scenario.fence(1);
    expect(expired(1e9)).toEqual([2]);
  });

  it('report the lowest metadata offset of the active brokers, and none until all have reported', () => {
    const { scenario, sessions, broker } = setUp();
    sessions.restart(scenario.image, 0);
    sessions.contact(broker(1), 1, 40);
    expect(sessions.lowestActiveMetadataOffset(scenario.image)).toBe(-1);
    sessions.contact(broker(2), 1, 30);
    expect(sessions.lowestActiveMetadataOffset(scenario.image)).toBe(30);
    scenario.fence(2);
    expect(sessions.lowestActiveMetadataOffset(scenario.image)).toBe(40);
  });

  it('keep the first offset of a controlled shutdown', () => {
    const { sessions, broker } = setUp();
    sessions.contact(broker(1), 0);
    sessions.beginControlledShutdown(broker(1), offset(7));
    sessions.beginControlledShutdown(broker(1), offset(9));
    expect(sessions.controlledShutdownOffset(1)).toBe(7);
    expect(sessions.controlledShutdownOffset(2)).toBeUndefined();
  });
});

it('fences a broker that is back from a clean shutdown last, so that it stays in the ISR without ELR', () => {
  const scenario = new Scenario({}, { elr: false });
  for (const id of [1, 2, 3]) scenario.start(id);
  scenario.createTopics([{ name: 'orders', partitions: 1, replicationFactor: 3 }]);
  scenario.sessions.restart(scenario.image, scenario.nowMs);
  expect(scenario.register(1, { clean: true })).toMatchObject({ error: { code: 'BROKER_NOT_AVAILABLE' } });
  const expired = scenario.sessions.expired(scenario.image, scenario.nowMs + SESSION_TIMEOUT_MS);
  for (const { id } of expired) scenario.fence(id, expired);
  scenario.start(1, { clean: true });
  expect(scenario.image.topicByName('orders')?.partition(0)).toMatchObject({ leader: 1, isr: [1] });
});
