// The quorum's diagram and timeline follow an election and the failure of a broker without a reload.
import type { Locator } from 'playwright-core';
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

export async function run({ page, visit, check, withFailedRequests, admin, cluster }: Scenario) {
  const voters = page.getByRole('list', { name: 'Voters' }).getByRole('listitem');
  const events = page.getByRole('list', { name: 'Events' }).getByRole('listitem');
  const voter = (id: number | undefined, state: string) => voters.filter({ hasText: `Controller ${id}${state}` });
  const quorum = async () => (await admin('QuorumService/GetQuorum')).quorum!;
  const expectTraceLink = async (event: Locator) => {
    const href = await event.getByRole('link', { name: /^Trace/ }).getAttribute('href');
    expect(/^http:\/\/jaeger\.example\/trace\/[\da-f]{32}$/.test(href!), `the trace link is ${href}`);
  };

  await admin('TopicService/CreateTopic', {
    topic: { name: 'topics/quorum-isr', partitionCount: 2, replicationFactor: 3 },
  });
  await visit('/quorum');
  const old = await quorum();
  await voter(old.leaderId, 'Leader').waitFor();
  await page.getByRole('list', { name: 'Observers' }).getByText('Broker 1').waitFor();
  await page
    .getByRole('list', { name: 'Observers' })
    .getByText(/^Schema registry \d+$/)
    .waitFor();

  await withFailedRequests(async () => {
    await cluster.kill9('controller', old.leaderId!);
    await voter(old.leaderId, 'Down').waitFor();
    await voters.getByText('Leader', { exact: true }).waitFor();
    const { leaderId, leaderEpoch } = await quorum();
    await voter(leaderId, 'Leader').waitFor();
    const election = events.filter({
      hasText: `Controller ${leaderId} became the active controller. Epoch ${leaderEpoch}.`,
    });
    await expectTraceLink(election);
    await check();
    cluster.restart('controller', old.leaderId!);
    await cluster.isReady('controller', old.leaderId!, 60_000);
    await voter(old.leaderId, 'Following').waitFor();

    const broker = cluster.ids('broker').at(-1)!;
    await cluster.kill9('broker', broker);
    await expectTraceLink(events.filter({ hasText: `Broker ${broker} was fenced.` }).first());
    await page.getByLabel('Events', { exact: true }).and(page.locator('select')).selectOption('isr');
    await events.filter({ hasText: 'Election' }).first().waitFor({ state: 'detached' });
    await expectTraceLink(events.first());
    await events
      .getByText(/^The ISR of (at least )?\d+ partitions changed/)
      .first()
      .click();
    await events
      .getByText(/^Partition \S+ now has .*ISR/)
      .first()
      .waitFor();
    cluster.restart('broker', broker);
    await cluster.inEveryIsr('quorum-isr', broker, 90_000);
  });
}
