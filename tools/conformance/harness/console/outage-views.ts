// Every view of the web console, and what none of them may show while the state of the cluster is unknown.
import type { Page } from 'playwright-core';
import { expect } from '../process.ts';

/**
 * The paths of the views, in a cluster with broker 1, the topic `orders`, the subject `orders-value`, the group `billing`
 * and the transaction `pay`.
 */
export const VIEWS = [
  ...['/', '/quorum', '/brokers', '/brokers/balance', '/brokers/tiered-storage', '/brokers/default'],
  ...['/brokers/1', '/brokers/1/replicas', '/brokers/1/configs'],
  ...['/topics', '/topics/orders', '/topics/orders?from=live'],
  ...['partitions', 'brokers', 'tiering', 'groups', 'schemas', 'configs'].map((view) => `/topics/orders/${view}`),
  ...['/schemas', '/schemas/id?id=1'],
  ...['subject', 'versions', 'diff', 'check'].map((view) => `/schemas/${view}?id=orders-value`),
  ...['/groups', ...['offsets', 'members', 'configs'].map((view) => `/groups/${view}?id=billing`)],
  ...['/transactions', '/transactions/hanging', '/transactions/detail?id=pay'],
  '/mirrors',
  ...['/metadata', '/metadata/state', '/metadata/records/1'],
  ...['/zookeeper', '/zookeeper/sessions', '/zookeeper/migration'],
  ...['/security', '/security/users', '/security/acls', '/security/quotas', '/security/explain'],
];

/** The colours to look for are read outside the page, where nothing is stale. */
const FIND_COLOURED = `(() => {
  const probe = document.body.appendChild(document.createElement('i'));
  const colours = ['success', 'danger'].map((tone) => ((probe.className = 'tone-' + tone), getComputedStyle(probe).color));
  probe.remove();
  return [...document.querySelectorAll('.shell :not(button)')]
    .filter((element) => colours.includes(getComputedStyle(element).color))
    .map((element) => element.textContent);
})()`;

/** The texts that the view shows in green or red. */
export const colouredTexts = (page: Page): Promise<string[]> => page.evaluate(FIND_COLOURED);

/** Opens a view as a link does, without loading the console again, and waits until it has settled. */
export async function navigate(page: Page, path: string) {
  await page.evaluate(`history.pushState(null, '', ${JSON.stringify(path)}), new Promise(requestAnimationFrame)`);
  await page.locator('h1').waitFor();
  await page.locator('.loading').first().waitFor({ state: 'detached' });
}

/** Fails if the view calls anything good or bad, or if it does not say since when the gateway is unreachable. */
export async function expectNoVerdict(page: Page) {
  const text = await page.locator('body').innerText();
  const claims = text.match(
    /\bLive\b(?! tail)|(is|Cluster) (healthy|degraded|unavailable)|No active controller|failed to load/g,
  );
  const verdicts = [...(claims ?? []), ...(await colouredTexts(page))];
  expect(verdicts.length === 0, `without a gateway, ${page.url()} shows: ${verdicts.join('; ')}`);
  expect(
    /last responded at .* \((\d+ \w+ ago|just now)\)/.test(text),
    `${page.url()} does not show the age of its data`,
  );
}
