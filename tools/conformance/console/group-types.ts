import { join } from 'node:path';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startMember } from '../harness/clients/group-member.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { startShareMember } from '../harness/clients/share-member.ts';
import { startWordCounter } from '../harness/clients/word-counter.ts';
import type { Cluster } from '../harness/cluster.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { until } from '../harness/process.ts';

export const title = 'the web console shows the members and lag of consumer, share and streams groups, and resets them';
export const needs = ['chromium', 'kcat', 'kafkaTools', 'kafkaStreams'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 400_000;

/** The Kafka Streams application derives the names of its topics from its id, which is also its group id. */
const APPLICATION = 'streams';
const STREAMS_TOPICS = ['lines', 'counts', 'centuries', 'described', 'colours', 'shapes'];
const topic = `${APPLICATION}-lines`;
const RECORDS = 10;

/** Starts a Java member of each type of group. The id of a group is the name of its type. */
const MEMBERS = {
  consumer: ({ bootstrap }: Cluster) => startMember('java', { bootstrap, topic, group: 'consumer' }),
  share: ({ bootstrap }: Cluster) => startShareMember({ bootstrap, topic, group: 'share' }),
  streams: ({ bootstrap, data }: Cluster) =>
    startWordCounter({ bootstrap, protocol: 'streams', application: APPLICATION, directory: join(data, APPLICATION) }),
};

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['group.streams.initial.rebalance.delay.ms=0'];
  const cluster = await startCluster({ controllers: 1, gateways: 1, set });
  try {
    const admin = adminCalls(consoleUrl(cluster));
    for (const name of STREAMS_TOPICS)
      await admin('TopicService/CreateTopic', { topic: { name: `topics/${APPLICATION}-${name}`, partitionCount: 1 } });
    await produceLines(cluster.bootstrap, topic, 'word\n'.repeat(RECORDS));
    await admin('GroupService/UpdateGroupConfigs', {
      name: 'groups/share',
      set: { 'share.auto.offset.reset': 'earliest' },
    });
    await withBrowser(async (browser) => {
      const tab = await openConsole(browser, consoleUrl(cluster));
      for (const [type, start] of Object.entries(MEMBERS)) {
        const member = start(cluster);
        try {
          await until(`the ${type} group to consume all records`, 120_000, () => hasConsumed(admin, type));
          await showMember(tab, type);
          await member.stop();
        } finally {
          member.kill();
        }
        await resetToEarliest(tab, type);
        note(`${type}: as expected`);
      }
    });
  } finally {
    await cluster.stop();
  }
}

async function hasConsumed(admin: HttpAdminCall, group: string) {
  // The group does not exist until its member has joined.
  const { offsets } = await admin('GroupService/ListGroupOffsets', { parent: `groups/${group}` }).catch(() => ({
    offsets: [],
  }));
  return offsets.some((each) => each.topic === `topics/${topic}` && each.committedOffset === `${RECORDS}`);
}

async function showMember({ page, visit, check }: ConsoleTab, type: string) {
  await visit(`/groups?type=${type}`);
  await tableRow(page, [type, type, 'Stable', /Broker \d/, '1'])
    .getByRole('link')
    .first()
    .click();
  await tableRow(page, [topic, '0', /^(?!no member)/, `${RECORDS}`, `${RECORDS}`, '0']).waitFor();
  await check();
  await page.getByRole('link', { name: 'Members' }).click();
  await tableRow(page, [/./, '127.0.0.1', new RegExp(`${topic} 0`)]).waitFor();
  await check();
}

async function resetToEarliest({ page, check, openDialog, submitDialog }: ConsoleTab, type: string) {
  await page.getByText('The group has no members.').waitFor();
  await page.getByRole('link', { name: 'Offsets' }).click();
  const dialog = await openDialog(`Reset ${topic} partition 0`);
  await dialog.getByRole('button', { name: 'Preview' }).click();
  await tableRow(dialog, [topic, '0', `${RECORDS}`, '0', `Rewinds ${RECORDS}`]).waitFor();
  await dialog.getByLabel('to confirm').fill(type);
  await submitDialog();
  await tableRow(page, [topic, '0', 'no member', '0', `${RECORDS}`, `${RECORDS}`]).waitFor();
  await check();
}
