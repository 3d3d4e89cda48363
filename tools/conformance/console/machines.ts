import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { expect } from '../harness/process.ts';

export const title = "the console checks, drains and decommissions all brokers of a machine from the machine's page";
export const needs = ['chromium'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const MACHINES = { 1: 'host-a', 2: 'host-a', 3: 'host-b', 4: 'host-c' };

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 4, gateways: 1 });
  try {
    const operated = new OperatedCluster(cluster);
    for (const [id, machine] of Object.entries(MACHINES))
      await operated.restart(Number(id), { 'broker.machine.id': machine });
    await operated.createTopic('orders', [
      [1, 3],
      [2, 4],
    ]);
    await withBrowser(async (browser) => operateMachine(await openConsole(browser, consoleUrl(cluster)), operated));
  } finally {
    await cluster.stop();
  }
}

async function operateMachine({ page, visit, check, openDialog, submitDialog }: ConsoleTab, { call }: OperatedCluster) {
  const expectModes = async (expected: string) => {
    const responses = await Promise.all(
      [1, 2, 3].map((id) => call('BrokerService/GetBroker', { name: `brokers/${id}` })),
    );
    const modes = responses.map(({ broker }) => broker!.mode).join();
    expect(modes === `${expected},${expected},MODE_NORMAL`, `the modes of brokers 1 to 3 are ${modes}`);
  };
  await visit('/brokers');
  await page.getByRole('row', { name: 'Broker 2' }).getByRole('link', { name: 'host-a' }).click();
  await page.getByRole('heading', { name: 'Machine host-a' }).waitFor();
  await page.getByText('2 in total').waitFor();

  await openDialog('Start maintenance');
  await submitDialog();
  await expectModes('MODE_MAINTENANCE');
  await page.getByText('Machine host-a may stop now').waitFor();
  await check();
  await openDialog('End maintenance');
  await submitDialog();
  await expectModes('MODE_NORMAL');

  await (await openDialog('Decommission')).getByLabel('to confirm').fill('Machine host-a');
  await submitDialog();
  await page.getByText('No broker of this machine is registered.').waitFor();
  await expectModes('MODE_DECOMMISSIONED');
  await openDialog('Recommission');
  await submitDialog();
  await page.getByText('2 in total').waitFor();
  await check();
}
