// The brokers: their views, a balance that is cancelled and one that completes, a decommission, and maintenance mode.
import { produce } from '../../clients/kcat.ts';
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

const TOPIC = 'brokers-skewed';
const THROTTLE = 'replica.reassignment.max.bytes.per.second';

export async function run(scenario: Scenario) {
  const { admin, cluster } = scenario;
  // The decommission and the balance need a cluster without other topics. A restarted registry creates its topic again.
  const registry = cluster.ids('registry')[0]!;
  await cluster.kill9('registry', registry);
  const set = { 'schema.registry.topic.protected': 'false' };
  await admin('TopicService/UpdateTopicConfigs', { name: 'topics/_schemas', set });
  await admin('TopicService/DeleteTopic', { name: 'topics/_schemas' });
  const assignments = [0, 1, 2].map(() => ({ replicaIds: [1] }));
  await admin('TopicService/CreateTopic', { topic: { name: `topics/${TOPIC}` }, assignments });
  // With this much data and this throttle, no move completes before the scenario removes the throttle.
  const lines = `${'x'.repeat(999)}\n`.repeat(5_000);
  for (const partition of [0, 1, 2]) await produce(cluster.bootstrap, TOPIC, lines, { partition });
  await admin('BrokerService/UpdateBrokerConfigs', { name: 'brokers/default', set: { [THROTTLE]: '1024' } });
  await views(scenario);
  await decommission(scenario);
  await balance(scenario);
  await maintenance(scenario);
  await admin('TopicService/DeleteTopic', { name: `topics/${TOPIC}` });
  cluster.restart('registry', registry);
  await cluster.isReady('registry', registry, 60_000);
}

async function views({ page, visit, check, openDialog }: Scenario) {
  await visit('/brokers');
  await page
    .getByRole('row', { name: 'Broker 1' })
    .getByText(/^14\.\d MiB$/)
    .waitFor();
  await page.getByRole('link', { name: 'Broker 1' }).click();
  await page.getByRole('grid', { name: 'Log directories' }).getByRole('meter').waitFor();
  await check();
  const dialog = await openDialog('Restart check');
  await dialog.getByText('Broker 1 may stop now, but any stop causes an outage').waitFor();
  await dialog.getByText(TOPIC).first().waitFor();
  await visit(`/brokers/1/replicas?search=${TOPIC}&leaders=true`);
  await page.getByRole('row').filter({ hasText: '5000' }).nth(2).waitFor();
  await visit('/brokers/1/configs?config=reassignment');
  await page.getByRole('row', { name: THROTTLE }).getByText('1 KiB/s').waitFor();
}

async function decommission({ page, check, openDialog, submitDialog, admin }: Scenario) {
  const dialog = await openDialog('Decommission');
  await dialog.getByLabel('to confirm').fill('Broker 1');
  await submitDialog();
  await page.getByRole('progressbar', { name: 'Replicas moved' }).waitFor();
  await check();
  await openDialog('Recommission');
  await submitDialog();
  const { broker } = await admin('BrokerService/GetBroker', { name: 'brokers/1' });
  expect(broker!.mode === 'MODE_NORMAL', `broker 1 is in ${broker!.mode} after the recommission`);
}

async function balance({ page, visit, check, openDialog, submitDialog, admin }: Scenario) {
  await visit('/brokers/balance');
  await page.getByRole('grid', { name: 'Planned moves' }).getByRole('link', { name: TOPIC }).nth(1).waitFor();
  await (await openDialog('Execute plan')).getByLabel('Concurrent moves').fill('1');
  await submitDialog();
  await page.getByRole('grid', { name: 'Moves in progress' }).getByRole('link', { name: TOPIC }).waitFor();
  await check();
  await openDialog('Cancel balance');
  await submitDialog();
  await page.getByText('Cancelled', { exact: true }).waitFor();

  await admin('BrokerService/UpdateBrokerConfigs', { name: 'brokers/default', delete: [THROTTLE] });
  await (await openDialog('Execute plan')).getByLabel('Throttle').fill('50 MiB/s');
  await submitDialog();
  await page.getByText('Completed', { exact: true }).waitFor();
  await page.getByText('The cluster is balanced.').waitFor();
  const { balance: done } = await admin('BalanceService/GetBalance');
  const isAsRequested = done!.completedMoveCount === 2 && done!.throttleBytesPerSecond === `${50 * 2 ** 20}`;
  expect(isAsRequested, `the balance is ${JSON.stringify(done)}`);
}

async function maintenance({ page, visit, check, openDialog, submitDialog, admin }: Scenario) {
  await visit('/brokers/2');
  await openDialog('Start maintenance');
  await submitDialog();
  await page.getByText('The broker still leads 1 partition that no other broker can take over.').waitFor();
  await check();
  await openDialog('End maintenance');
  await submitDialog();
  const { broker } = await admin('BrokerService/GetBroker', { name: 'brokers/2' });
  expect(broker!.mode === 'MODE_NORMAL', `broker 2 is in ${broker!.mode} after the maintenance`);
  await visit('/brokers');
  const dialog = await openDialog('Elect preferred leaders');
  await dialog.getByRole('button', { name: 'Elect', exact: true }).click();
  await dialog.getByText('The leader of 0 partitions changed.').waitFor();
}
