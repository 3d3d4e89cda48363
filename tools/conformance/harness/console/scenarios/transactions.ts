// /transactions: the list with its filters, one transactional id, and the abort of a transaction that really hangs.
import { readAll } from '../../clients/kcat.ts';
import { hangTransaction } from '../../hang-transaction.ts';
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';
import { tableRow } from '../table-row.ts';

export async function run({ page, visit, check, openDialog, submitDialog, admin, cluster }: Scenario) {
  await hangTransaction({ cluster, call: admin });

  await visit('/transactions?state=ongoing');
  await page.getByText('No transactional id matches the filters.').waitFor();
  await page.getByLabel('State', { exact: true }).selectOption('complete_commit');
  await tableRow(page, ['checkout-1', 'Complete commit']).getByRole('link').first().click();
  await page.getByRole('heading', { name: 'Last transaction' }).waitFor();
  await check();

  await visit('/transactions/hanging?topic=ledger');
  await page.getByText('No hanging transaction was found among').waitFor();
  await page.getByLabel('Include recent transactions').click();
  await tableRow(page, ['ledger', '0', '0', /\d/, 'checkout-1']).waitFor();
  await (await openDialog('Abort')).getByLabel('to confirm').fill('ledger');
  await check();
  await submitDialog();
  await page.getByText('No hanging transaction was found.').waitFor();
  const values = (await readAll(cluster.bootstrap, 'ledger', { timeoutMs: 30_000 })).map(([, , value]) => value);
  expect(`${values}` === 'blocked', `a read_committed consumer reads ${values} after the abort`);
}
