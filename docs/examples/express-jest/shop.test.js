const { useKafka } = require('milena-kafka');
const { startShop } = require('./shop');

const kafka = useKafka({ topics: { orders: { partitions: 3 } } });

describe('the shop', () => {
  let shop;
  beforeAll(async () => void (shop = await startShop(kafka.brokers)));
  afterAll(() => shop.stop());

  const request = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"cents":250}' };
  const order = async (id) => (await fetch(`${shop.url}/orders/${id}`, request)).status;

  test('produces an order', async () => {
    expect(await order('a')).toBe(202);
    expect(await kafka.messages('orders')).toEqual([expect.objectContaining({ key: 'a', value: '{"cents":250}' })]);
  });

  test('produces an order once when the produce response is lost', async () => {
    await kafka.faults.dropResponse('Produce', { times: 1 });
    expect(await order('b')).toBe(202);
    expect(await kafka.messages('orders')).toHaveLength(1);
  });

  test('responds with 503 when the broker rejects the record', async () => {
    await kafka.faults.fillDisk();
    expect(await order('c')).toBe(503);
    expect(await kafka.messages('orders')).toStrictEqual([]);
  });
});
