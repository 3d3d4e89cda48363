import { useKafka } from 'milena-kafka/vitest';
import { beforeAll, describe, expect, test } from 'vitest';
import { startBilling } from './billing.js';

const kafka = useKafka({ topics: ['orders', 'invoices', 'dead-letters'] });
const order = (key: string) => ({ key, value: { cents: 250 } });

async function keysIn(topic: string) {
  await kafka.waitForGroup('billing', { lag: 0, timeout: '25s' });
  return (await kafka.messages(topic)).map(({ key }) => key);
}

describe('billing', () => {
  beforeAll(async () => {
    const service = await startBilling(kafka.brokers);
    return () => service.close();
  });

  test('sends a poison message to the dead-letter topic and continues', async () => {
    await kafka.produce('orders', [{ key: 'a', value: '{oops' }, order('b')]);
    expect([await keysIn('dead-letters'), await keysIn('invoices')]).toEqual([['a'], ['b']]);
  });

  test('bills a redelivered order once', async () => {
    await using lost = await kafka.faults.error('OffsetCommit', 'REBALANCE_IN_PROGRESS', { times: 1 });
    await kafka.produce('orders', order('c'));
    await lost.hit();
    expect(await keysIn('invoices')).toEqual(['c']);
  });

  test('continues after a rebalance in the middle of a batch', async () => {
    const held = await kafka.faults.delay('Produce', '1h', { topic: 'invoices', times: 1 });
    await kafka.produce('orders', [order('d'), order('e')]);
    await held.hit();
    await kafka.faults.expireMember('billing');
    await held.undo();
    expect(await keysIn('invoices')).toEqual(['d', 'e']);
  });

  test('continues after a broker restart', async () => {
    await kafka.faults.restartBroker();
    await kafka.produce('orders', order('f'));
    expect(await keysIn('invoices')).toEqual(['f']);
  });
});
