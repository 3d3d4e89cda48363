// Runs in Jest and in Vitest, without their configuration. kcat is a librdkafka consumer that first commits after 5 s.
const { spawn } = require('node:child_process');
const { startKafka } = require('milena-kafka');

test('waits for the first commit of a default consumer', async () => {
  const kafka = await startKafka({ topics: { orders: { messages: ['paid'] } } });
  const kcat = spawn('kcat', [
    '-b',
    kafka.bootstrapServers,
    '-X',
    'auto.offset.reset=earliest',
    '-G',
    'billing',
    'orders',
  ]);
  try {
    expect(await kafka.waitForGroup('billing', { lag: 0 })).toMatchObject({ state: 'Stable', lag: 0 });
  } finally {
    kcat.kill('SIGKILL');
    await kafka.stop();
  }
});
