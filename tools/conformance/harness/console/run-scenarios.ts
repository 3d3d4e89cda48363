// Runs the scenarios of the console's pages, `scenarios/<page>.ts`, against one cluster.
import { readdirSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { withBrowser } from '../browser.ts';
import type { Note } from '../case-context.ts';
import type { Cluster } from '../cluster.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from './admin-calls.ts';
import { openConsole, type ConsoleTab } from './console-tab.ts';

/** What a scenario gets. It creates the resources that it needs, and leaves every node running. */
export type Scenario = ConsoleTab & {
  admin: HttpAdminCall;
  cluster: Cluster;
};

/**
 * The scenarios that run before the others. Three brokers allow a decommission only while no topic has three replicas, and
 * the cluster is healthy only while no topic has a single replica.
 */
const FIRST = ['brokers', 'overview'];

/** The variable CONSOLE_SCENARIOS selects scenarios, e.g. `topics,groups`. */
export async function runScenarios(cluster: Cluster, note: Note) {
  const all = readdirSync(new URL('scenarios', import.meta.url)).map((file) => file.replace(/\.ts$/, ''));
  const names = process.env.CONSOLE_SCENARIOS?.split(',') ?? all;
  const url = consoleUrl(cluster);
  await withBrowser(async (browser) => {
    for (const name of names.toSorted((left, right) => Number(FIRST.includes(right)) - Number(FIRST.includes(left)))) {
      const startedMs = performance.now();
      const { run }: { run: (scenario: Scenario) => Promise<void> } = await import(`./scenarios/${name}.ts`);
      const tab = await openConsole(browser, url);
      try {
        await run({ ...tab, admin: adminCalls(url), cluster });
        if (tab.page.url().startsWith(url)) await tab.check();
      } catch (error) {
        const shown = await tab.page.locator('body').innerText();
        note(`${name} failed at ${tab.page.url()}, which shows:\n${shown.slice(0, 3_000)}`);
        throw error;
      }
      await tab.page.close();
      note(`${name}: ${Math.round((performance.now() - startedMs) / 1_000)} s`);
    }
  });
}
