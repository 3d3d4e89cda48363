// /schemas: a subject from its registration to its permanent deletion, 10,000 subjects, and a cluster without a registry.
import { expect } from '../../process.ts';
import { orderSchema, seedVersions } from '../../seed-schemas.ts';
import type { Scenario } from '../run-scenarios.ts';
import { tableRow } from '../table-row.ts';

const SUBJECT = 'invoices-value';
/** A subject may contain anything that has a meaning in a URL. */
const REFERENCED = 'shop/../money 100%?#';
const TOTAL = { name: 'total', type: 'Money' };

export async function run(scenario: Scenario) {
  for (const step of [register, evolve, configure, remove, listMany, stopRegistry]) await step(scenario);
}

async function register({ page, visit, check, openDialog, submitDialog, admin }: Scenario) {
  const text = '{"type":"record","name":"Money","fields":[{"name":"cents","type":"long","default":9007199254740993}]}';
  await admin('SchemaService/RegisterSchema', { name: `subjects/${REFERENCED}`, schema: { text } });
  await admin('TopicService/CreateTopic', { topic: { name: 'topics/invoices', replicationFactor: 3 } });
  await visit('/schemas');
  const dialog = await openDialog('Register schema');
  await dialog.getByLabel('Subject').fill(SUBJECT);
  await dialog.getByLabel('Schema', { exact: true }).fill(orderSchema(TOTAL));
  await dialog.getByLabel('References').fill(`Money=${REFERENCED}`);
  await check();
  await submitDialog();
  await tableRow(page, ['Money', REFERENCED, '1']).getByRole('link').click();
  await page.getByRole('heading', { name: REFERENCED }).waitFor();
  await page.getByText('9007199254740993').waitFor();
  await tableRow(page, [SUBJECT, '1']).waitFor();
  await check();

  await visit('/topics/invoices/schemas');
  await tableRow(page, [SUBJECT, 'Avro', 'BACKWARD']).getByRole('link').click();
}

async function evolve({ page, check, openDialog, submitDialog }: Scenario) {
  await page.getByRole('link', { name: 'Compatibility check' }).click();
  const editor = page.getByRole('textbox', { name: 'Schema', exact: true });
  await editor.fill(orderSchema(TOTAL, { name: 'note', type: 'string' }));
  await page.getByRole('button', { name: 'Check compatibility' }).click();
  await page.getByRole('alert').getByRole('listitem').getByText('note').waitFor();
  await check();
  const compatible = orderSchema(TOTAL, { name: 'note', type: 'string', default: '' });
  await editor.fill(compatible);
  await page.getByRole('alert').waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Check compatibility' }).click();
  await page.getByText('The schema satisfies the level BACKWARD.').waitFor();

  await (await openDialog('New version')).getByLabel('Schema', { exact: true }).fill(compatible);
  await submitDialog();
  await page.getByRole('option', { name: /^2 \(id/ }).waitFor({ state: 'attached' });
  await page.getByRole('link', { name: 'Diff' }).click();
  await page.locator('ins', { hasText: '"name": "note"' }).waitFor();
  expect(
    (await page.locator('del').count()) === 0,
    'the diff shows a removed line, although the version only adds a field',
  );
  for (const theme of ['dark', 'light']) {
    await page.getByLabel('Theme').selectOption(theme);
    await check();
  }
}

async function configure({ page, check, openDialog, submitDialog, admin }: Scenario) {
  const configOf = async () => (await admin('SchemaService/GetSubjectConfig', { name: `subjects/${SUBJECT}` })).config!;
  await (await openDialog('Set compatibility')).getByRole('combobox').selectOption('FULL');
  await check();
  await submitDialog();
  await (await openDialog('Set mode')).getByRole('combobox').selectOption('READONLY');
  await submitDialog();
  await page.getByText('READONLY', { exact: true }).waitFor();
  const { compatibilityLevel } = await configOf();
  expect(compatibilityLevel === 'COMPATIBILITY_LEVEL_FULL', `the level is ${compatibilityLevel}`);
  await (await openDialog('Set mode')).getByRole('combobox').selectOption('UNSPECIFIED');
  await submitDialog();
  expect((await configOf()).modeInherited === true, 'the subject still has a mode of its own');
}

async function remove({ page, visit, check, openDialog, submitDialog }: Scenario) {
  const confirm = async (button: string) => {
    await (await openDialog(button)).getByLabel('to confirm').fill(SUBJECT);
    await submitDialog();
  };
  await visit(`/schemas/versions?id=${SUBJECT}`);
  await confirm('Delete: version 1');
  await tableRow(page, [/Version 1 Soft-deleted/])
    .getByRole('link')
    .last()
    .click();
  await tableRow(page, [/Soft-deleted/, '1']).waitFor();
  await check();
  await page.goBack();
  await confirm('Delete permanently: version 1');
  await tableRow(page, [/Version 1/]).waitFor({ state: 'detached' });
  await confirm('Delete subject');
  await page.getByLabel('Soft-deleted subjects').click();
  await tableRow(page, [/invoices-value Soft-deleted/])
    .getByRole('link')
    .click();
  await confirm('Delete subject permanently');
  await visit('/schemas?deleted=true&q=invoices');
  await page.getByText('No subject matches the search.').waitFor();
}

async function listMany({ page, visit, cluster }: Scenario) {
  const versions = Array.from({ length: 10_000 }, (_, index) => ({ subject: `many-${index}`, version: 1 }));
  await seedVersions(cluster, versions, 1_000);
  await visit('/schemas?q=many-');
  await page.getByRole('button', { name: 'Next' }).click();
  await page.getByText('51–100 of 10,000').waitFor();
  await page.getByLabel('Search subjects').fill('y-9999');
  await tableRow(page, ['many-9999']).waitFor();
  await page.getByLabel('Schema id').fill('1007');
  await page.getByRole('button', { name: 'Open' }).click();
  await tableRow(page, ['many-7', '1']).waitFor();
}

async function stopRegistry({ page, visit, withFailedRequests, cluster }: Scenario) {
  const id = cluster.ids('registry')[0]!;
  await withFailedRequests(async () => {
    await cluster.kill9('registry', id);
    await visit('/schemas');
    await page.getByText('No schema registry runs in this cluster').waitFor();
    expect((await page.getByRole('button', { name: 'Register schema' }).count()) === 0, 'a registration is offered');
    cluster.restart('registry', id);
    await cluster.isReady('registry', id, 60_000);
    await tableRow(page, ['many-0']).waitFor();
  });
}
