// The first page: health with and without a finding, the throughput of a producer, and a log level.
import { produce } from '../../clients/kcat.ts';
import { expect, until } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

export async function run({ page, visit, check, openDialog, submitDialog, admin, cluster }: Scenario) {
  await admin('TopicService/CreateTopic', {
    topic: { name: 'topics/overview-busy', partitionCount: 1, replicationFactor: 3 },
  });
  await visit('/');
  await page.getByRole('heading', { name: 'The cluster is healthy' }).waitFor();

  // A rate is that of the last five seconds, so the producer runs until the page has shown it.
  const busyTopic = page.getByRole('grid', { name: 'Busiest topics' }).getByRole('link', { name: 'overview-busy' });
  const recordRate = page.getByRole('group', { name: 'Records per second' }).getByText(/[1-9][\d.,]*\/s/);
  await until('the page to show the producer', 60_000, async () => {
    await produce(cluster.bootstrap, 'overview-busy', 'record\n'.repeat(100));
    return (await busyTopic.isVisible()) && (await recordRate.isVisible());
  });
  await admin('TopicService/DeleteTopic', { name: 'topics/overview-busy' });

  const [controller] = cluster.ids('controller');
  const dialog = await openDialog(`Change the log level of Controller ${controller}`);
  await dialog.getByRole('combobox').selectOption('error');
  await submitDialog();
  const { node } = await admin('NodeService/GetNode', { name: `nodes/${controller}` });
  expect(node!.logLevel === 'error', `the log level is ${node!.logLevel}`);
  await admin('NodeService/SetLogLevel', { name: node!.name, logLevel: 'info' });

  await admin('BrokerService/StartBrokerMaintenance', { name: 'brokers/3' });
  const health = page.getByRole('region', { name: 'Health' });
  await health.getByRole('heading', { name: 'The cluster is degraded' }).waitFor();
  await health.locator('code', { hasText: 'milena broker maintenance' }).waitFor();
  await check();
  await health.getByRole('link', { name: 'Broker 3' }).click();
  await page.getByRole('heading', { name: 'Broker 3' }).waitFor();
  await admin('BrokerService/EndBrokerMaintenance', { name: 'brokers/3' });
}
