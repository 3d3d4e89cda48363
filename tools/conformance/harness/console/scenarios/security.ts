// /security: creates and deletes a user, an ACL and a quota, and explains access before and after the ACL.
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';
import { tableRow } from '../table-row.ts';

const user = 'app/<b>1%';
const principal = `User:${user}`;

export async function run(scenario: Scenario) {
  await scenario.visit('/security');
  await scenario.page.getByText('Everything, because you are in super.users.').waitFor();
  await manageUser(scenario);
  await manageAcl(scenario);
  await manageQuota(scenario);
}

async function manageUser({ page, visit, check, openDialog, submitDialog }: Scenario) {
  await visit('/security/users?search=app');
  const dialog = await openDialog('Create user');
  // A pasted name often ends with a space.
  await dialog.getByLabel('User name').fill(`${user} `);
  await dialog.getByLabel('Password', { exact: true }).fill('first secret');
  await check();
  await submitDialog();
  await tableRow(page, [user, 'SCRAM-SHA-512']).waitFor();

  await (await openDialog('Create user')).getByLabel('User name').fill(user);
  await dialog.getByText('This user exists already.').waitFor();
  expect(await dialog.locator('button[type=submit]').isDisabled(), '“Create user” can replace a password');
  await dialog.getByRole('button', { name: 'Cancel' }).click();

  await openDialog(`Set password of ${user}`);
  await dialog.getByLabel('Password', { exact: true }).fill('second secret');
  await dialog.getByLabel('Mechanism').selectOption('SCRAM-SHA-256');
  await dialog.getByLabel('to confirm').fill(user);
  await submitDialog();
  await tableRow(page, [user, 'SCRAM-SHA-256']).waitFor();

  await (await openDialog(`Delete user ${user}`)).getByLabel('to confirm').fill(user);
  await submitDialog();
  await page.getByText('No user matches the search.').waitFor();
}

async function manageAcl({ page, visit, check, openDialog, submitDialog, withFailedRequests }: Scenario) {
  const acls = `/security/acls?${new URLSearchParams({ search: principal, type: 'TOPIC' })}`;
  await page.getByRole('link', { name: 'Explain access' }).click();
  await page.getByLabel('Principal').fill(principal);
  await page.getByLabel('Resource name').fill('audit-1');
  await page.getByRole('button', { name: 'Explain' }).click();
  await page.getByText('Denied for Kafka clients').waitFor();
  const explanation = `/security/explain${new URL(page.url()).search}`;

  await visit(acls);
  const dialog = await openDialog('Create ACL');
  await dialog.getByLabel('Principal').fill(`${principal} `);
  await dialog.getByLabel('Match').selectOption('PREFIXED');
  await dialog.getByLabel('Resource name').fill('audit- ');
  await check();
  await submitDialog();
  await tableRow(page, [principal, 'Allow', 'READ', 'Topic', 'audit- prefix', 'any']).waitFor();

  await visit(explanation);
  await page.getByText('Allowed for Kafka clients').waitFor();
  await page
    .getByText(`An ACL allows ${principal} READ on topics that start with “audit-” from any host.`)
    .first()
    .waitFor();

  await visit(acls);
  await (await openDialog('Delete')).getByLabel('to confirm').fill('audit-');
  await submitDialog();
  await page.getByText('No ACL matches the filters.').waitFor();

  await withFailedRequests(async () => {
    await (await openDialog('Create ACL')).getByLabel('Principal').fill(principal);
    await dialog.getByLabel('Resource name').fill('audit-*');
    await dialog.locator('button[type=submit]').click();
    await dialog.getByText('is not a wildcard').waitFor();
  });
}

async function manageQuota({ page, visit, check, openDialog, submitDialog }: Scenario) {
  const entity = `user ${user}, default client id`;
  await visit('/security/quotas?search=app');
  const dialog = await openDialog('Set quota');
  await dialog.getByLabel('Applies to').selectOption('both');
  await dialog.getByLabel('User name').fill(user);
  await dialog.getByLabel('Limit, such').fill('1 MiB/s');
  await check();
  await submitDialog();
  await tableRow(page, [entity, 'producer_byte_rate', '1 MiB/s']).waitFor();

  await (await openDialog('Edit')).getByLabel('Limit, such').fill('2048');
  await submitDialog();
  await tableRow(page, [entity, 'producer_byte_rate', '2 KiB/s']).waitFor();

  await (await openDialog('Delete')).getByLabel('to confirm').fill(user);
  await submitDialog();
  await page.getByText('No quota matches the search.').waitFor();

  await openDialog('Set quota');
  await dialog.getByLabel('Applies to').selectOption('client');
  await dialog.getByLabel('Client id', { exact: true }).fill('app-*');
  await dialog.getByLabel('Limit, such').fill('1048576');
  await dialog.locator('button[type=submit]').click();
  await dialog.getByText('The change was made, with a warning').waitFor();
  await check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await dialog.waitFor({ state: 'detached' });
  await (await openDialog('Delete')).getByLabel('to confirm').fill('app-*');
  await submitDialog();
}
