// /groups: members and lag, resets through the preview, and deletion, all with a hostile group id.
import { startMember } from '../../clients/group-member.ts';
import { produceLines } from '../../clients/kcat.ts';
import { expect, until } from '../../process.ts';
import type { HttpAdminCall } from '../admin-calls.ts';
import type { Scenario } from '../run-scenarios.ts';
import { tableRow } from '../table-row.ts';

const group = '../<img src=x onerror=alert(1)>/%2F 100% &id=a#"\\..';
const name = `groups/${group}`;
const topic = 'group-input';

export async function run(scenario: Scenario) {
  const { page, visit, check, admin, cluster } = scenario;
  await admin('TopicService/CreateTopic', { topic: { name: `topics/${topic}`, partitionCount: 1 } });
  await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end('record\n'.repeat(10)));
  const member = startMember('kcat', { bootstrap: cluster.bootstrap, topic, group });
  try {
    await until('the group to commit', 90_000, async () => (await committed(admin).catch(() => '')) === '10');
    await visit(`/groups?${new URLSearchParams({ search: '100%', type: 'classic', state: 'stable' })}`);
    await tableRow(page, [group, 'classic', 'Stable', /Broker \d/, '1', '0'])
      .getByRole('link')
      .first()
      .click();
    await page.getByRole('heading', { name: group, exact: true }).waitFor();
    await tableRow(page, [topic, '0', 'rdkafka', '10', '10', '0']).waitFor();
    await check();
    await page.getByRole('link', { name: 'Members' }).click();
    await tableRow(page, [/^rdkafka/, '127.0.0.1', `${topic} 0`]).waitFor();
    await check();
    await member.stop();
  } finally {
    member.kill();
  }
  await page.getByText('The group has no members.').waitFor();
  await page.getByRole('link', { name: 'Configs' }).click();
  await page.getByText('consumer.session.timeout.ms').waitFor();
  await visit(`/groups/offsets?${new URLSearchParams({ id: group })}`);
  await resetOffsets(scenario);
  await deleteGroup(scenario);
}

async function resetOffsets({ page, check, openDialog, submitDialog, admin }: Scenario) {
  const dialog = await openDialog('Reset offsets');
  const submit = dialog.locator('button[type=submit]');
  await dialog.getByLabel('to confirm').fill(group);
  await dialog.getByRole('button', { name: 'Preview' }).click();
  await tableRow(dialog, [topic, '0', '10', '0', 'Rewinds 10']).waitFor();
  await check();
  await dialog.getByLabel('Reset to').selectOption('shift');
  await dialog.getByLabel('Shift', { exact: true }).fill('-3');
  expect(await submit.isDisabled(), 'a reset can run with the preview of another reset');
  await dialog.getByRole('button', { name: 'Preview' }).click();
  await tableRow(dialog, [topic, '0', '10', '7', 'Rewinds 3']).waitFor();
  expect((await committed(admin)) === '10', 'a preview changed the offset');
  await submitDialog();
  await tableRow(page, [topic, '0', 'no member', '7', '10', '3']).waitFor();

  await openDialog(`Reset ${topic} partition 0`);
  await dialog.getByLabel('Reset to').selectOption('time');
  await dialog.getByLabel('Time', { exact: true }).fill('2001-01-01T00:00');
  await dialog.getByRole('button', { name: 'Preview' }).click();
  await tableRow(dialog, [topic, '0', '7', '0', 'Rewinds 7']).waitFor();
  await dialog.getByLabel('to confirm').fill(group);
  await submitDialog();
  await tableRow(page, [topic, '0', 'no member', '0', '10', '10']).waitFor();
}

async function deleteGroup({ page, check, openDialog, submitDialog, withFailedRequests, admin }: Scenario) {
  await (await openDialog('Delete offsets')).getByLabel('to confirm').fill(group);
  await submitDialog();
  await page.getByText('The group has no offsets').waitFor();
  await check();
  // A poll of the group may be in flight while it is deleted.
  await withFailedRequests(async () => {
    await (await openDialog('Delete group')).getByLabel('to confirm').fill(group);
    await submitDialog();
    await page.getByRole('heading', { name: 'Groups', exact: true }).waitFor();
  });
  const { groups = [] } = await admin('GroupService/ListGroups');
  expect(!groups.some((each) => each.name === name), 'the group still exists');
}

const committed = async (admin: HttpAdminCall) =>
  (await admin('GroupService/ListGroupOffsets', { parent: name })).offsets[0]!.committedOffset;
