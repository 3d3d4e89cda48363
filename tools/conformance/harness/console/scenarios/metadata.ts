// A new topic appears in the live metadata log, and is absent from the state at the offset before it.
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

export async function run({ page, visit, check, admin }: Scenario) {
  const create = (name: string, partitionCount: number) =>
    admin('TopicService/CreateTopic', { topic: { name: `topics/${name}`, partitionCount, replicationFactor: 1 } });
  const row = (text: string) => page.getByRole('row').filter({ hasText: text });
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const enter = async (label: string, text: string) => {
    await page.getByRole('textbox', { name: label }).fill(text);
    await page.keyboard.press('Enter');
  };

  await create('log-earlier', 1);
  await visit('/metadata');
  await page.getByText('Live', { exact: true }).waitFor();
  await create('log-live', 1);
  await row('Topic log-live was created.').waitFor();

  await press('Pause');
  await create('log-large', 55);
  await page.reload();
  await row('Topic log-live was created.').waitFor();
  expect((await row('log-large').count()) === 0, 'the paused log shows newer records');
  await press('Resume');
  await row('Partition log-large-54 has').waitFor();
  await enter('Resource', 'log-large');
  await page.waitForURL(/resource=log-large/);
  await press('Older');
  await row('Topic log-large was created.').waitFor();

  await enter('Resource', 'log-live');
  await page.getByLabel('Type').selectOption('topics');
  const link = row('Topic log-live was created.').getByRole('link', { name: /^\d+$/ });
  const offset = Number(await link.innerText());
  await link.click();
  await page.getByText('"log-live"').waitFor();
  await check();

  await page.getByRole('link', { name: `State at ${offset}` }).click();
  await page.getByRole('link', { name: 'log-live', exact: true }).click();
  await row('log-live-0').getByText('In sync').waitFor();
  await check();
  await visit(`/metadata/state?at=${offset - 1}`);
  await row('log-earlier').waitFor();
  expect((await row('log-live').count()) === 0, 'the earlier state has the topic');
  await enter('Offset or time', '2100-01-01 12:00');
  await row('log-large').waitFor();
  await page.getByLabel('Show').selectOption('brokers');
  await row('PLAINTEXT://').first().waitFor();
}
