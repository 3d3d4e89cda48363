import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCalls, consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { expect } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';

export const title = 'the web console encodes, decodes, searches and exports records by subject and by schema file';
export const needs = ['chromium'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const SCHEMAS = join(import.meta.dirname, '..', 'harness', 'serializers', 'schemas');
const LONG = '9223372036854775807';
const fields = [
  { name: 'id', type: 'long' },
  { name: 'customer', type: 'string' },
];
const PAYMENT = `{"id":${LONG},"customer":"alice"}`;
const ORDER = '{"name":"o-1","customer":{"name":"bob"}}';

async function bySubject({ page, visit, check, openDialog }: ConsoleTab) {
  await visit('/topics/payments');
  const form = await openDialog('Produce');
  await form.getByLabel('Key format').selectOption('int64');
  await form.getByLabel('Value format').selectOption('JSON by subject');
  await form.getByRole('textbox', { name: 'Key', exact: true }).fill('9007199254740993');
  await form.getByRole('textbox', { name: 'Value', exact: true }).fill(PAYMENT);
  await check();
  await form.locator('button[type=submit]').click();
  await form.getByText('The record is in partition 0 at offset 1.').waitFor();

  await visit('/topics/payments');
  await page.getByRole('gridcell', { name: 'int64 9007199254740993' }).waitFor();
  await page.getByRole('gridcell', { name: `Avro ${PAYMENT}` }).waitFor();
  await page.getByRole('gridcell', { name: 'schema id 4096, not decoded {"1":"hi"}' }).waitFor();
  await page.getByText('Failed to decode 1 record').waitFor();

  await visit(`/topics/payments?q=${LONG}`);
  await page.getByText('1 match in 2 records').waitFor();
  const exporting = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Export JSON lines' }).click();
  // The search cannot test the record that it failed to decode.
  await page.getByRole('button', { name: 'Save the incomplete file' }).click();
  const exported: { decoded_value: { json: string }; value_bytes?: string } = JSON.parse(
    await readFile(await (await exporting).path(), 'utf8'),
  );
  expect(exported.decoded_value.json === PAYMENT && exported.value_bytes, `exported ${JSON.stringify(exported)}`);

  const dialog = await openDialog('Open record 0:1');
  await dialog.getByRole('group', { name: 'Value', exact: true }).getByText(LONG).waitFor();
  await dialog.getByText('Decoded as Avro, Payment, schema id 1.').waitFor();
  await check();
  await dialog.getByLabel('Format of Value').getByText('Hex').click();
  await dialog.getByRole('group', { name: 'Value', exact: true }).getByText('00 00 00 00 01 fe ff').waitFor();
}

async function byFile({ page, visit, check, openDialog }: ConsoleTab) {
  const files = ['address.proto', 'customer.proto', 'order.proto'].map((name) => join(SCHEMAS, name));
  await visit('/topics/orders');
  const form = await openDialog('Produce');
  await form.getByLabel('Value format').selectOption('JSON by schema file');
  await form.getByLabel('Value schema files').setInputFiles(files);
  await form.getByLabel('Value message').waitFor();
  await form.getByRole('textbox', { name: 'Value', exact: true }).fill(ORDER);
  await form.locator('button[type=submit]').click();
  await form.getByText('The record is in partition 0 at offset 0.').waitFor();

  await visit('/topics/orders');
  await page.getByRole('gridcell', { name: 'hex 0a' }).waitFor();
  await page.getByLabel('Decoding of values').selectOption('file');
  await page.getByLabel('Value schema files').setInputFiles(files);
  await page.getByRole('gridcell', { name: 'Protobuf {"name":"o-1"' }).getByText('"name":"bob"').waitFor();
  await check();
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1, registries: 1 });
  try {
    const admin = adminCalls(consoleUrl(cluster));
    for (const name of ['topics/payments', 'topics/orders'])
      await admin('TopicService/CreateTopic', { topic: { name, partitionCount: 1 } });
    const schema = JSON.stringify({ type: 'record', name: 'Payment', fields });
    await registryCalls(cluster)('POST', '/subjects/payments-value/versions', { schema });
    const unknown = { valueBytes: Buffer.from('0000001000000a026869', 'hex').toString('base64') };
    await admin('RecordService/ProduceRecords', { parent: 'topics/payments', records: [unknown] });
    await withBrowser(async (browser) => {
      const tab = await openConsole(browser, consoleUrl(cluster));
      await bySubject(tab);
      await byFile(tab);
    });
  } finally {
    await cluster.stop();
  }
}
