import type { Page } from 'playwright-core';
import { withBrowser } from '../harness/browser.ts';
import type { Note } from '../harness/case-context.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { expect } from '../harness/process.ts';
import { startSecuredNode, type SecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';

export const title =
  "a user signs in to the web console with Kafka credentials, and sees only what the user's ACLs allow";
export const needs = ['chromium'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const PASSWORD = 'a password of alice';

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const node = await startSecuredNode(directory, { registry: true });
  try {
    for (const topic of ['orders', 'salaries']) {
      await node.admin(`topic create ${topic}`);
      await node.admin(`produce ${topic}`, { input: `a record of ${topic}\n` });
    }
    await node.admin('user set alice --password-stdin', { input: PASSWORD });
    await node.admin('acl allow alice READ topic orders');
    await withBrowser(async (browser) => {
      const url = `https://${node.at.HTTP}/`;
      await asAlice(await openConsole(browser, url), node);
      note('alice sees one of two topics, and her session ends with her password');
      await asAdministrator(await openConsole(browser, url), directory.admin['sasl.password']!);
    });
  } finally {
    await node.stop();
    directory.remove();
  }
}

async function signIn(page: Page, user: string, password: string) {
  await page.getByLabel('User name').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.getByRole('button', { name: 'Sign in' }).click();
}

async function asAlice({ page, visit, withFailedRequests }: ConsoleTab, node: SecuredNode) {
  await withFailedRequests(async () => {
    await visit('/');
    await signIn(page, 'alice', 'a wrong password');
    await page.getByText('Authentication failed').waitFor();
    await signIn(page, 'alice', PASSWORD);
    await page.getByRole('heading', { name: 'Topics' }).waitFor();
  });

  // From here on a denied request fails the case: the console must not call what the ACLs certainly deny.
  await visit('/topics');
  await page.getByRole('link', { name: 'orders' }).waitFor();
  expect((await page.evaluate('document.cookie')) === '', 'a script can read the session cookie');
  const list = await page.locator('body').innerText();
  for (const hidden of ['salaries', 'Create topic', 'Brokers'])
    expect(!list.includes(hidden), `alice sees "${hidden}"`);
  await page.getByRole('link', { name: 'orders' }).click();
  await page.getByText('a record of orders').waitFor();
  expect((await page.getByRole('button', { name: /^(Produce|Delete)/ }).count()) === 0, 'alice is offered a write');
  const tabs = page.getByRole('navigation', { name: 'Views' }).getByRole('link');
  const paths = await Promise.all((await tabs.all()).map((tab) => tab.getAttribute('href')));
  for (const path of [...paths, '/groups', '/transactions', '/security']) await visit(path!);
  await visit('/schemas');
  await page.getByText('There are no subjects that you may see.').waitFor();
  await visit('/schemas/subject?id=salaries-value');
  await page.getByText('You need DESCRIBE on this subject').waitFor();

  await withFailedRequests(async () => {
    for (const path of ['/topics/salaries', '/quorum', '/brokers', '/metadata', '/zookeeper']) {
      await visit(path);
      await page.getByText('Access denied').first().waitFor();
    }
    await node.admin('user set alice --password-stdin', { input: 'another password' });
    await page.getByText('Your session has ended.').waitFor();
  });
}

async function asAdministrator({ page, visit, withFailedRequests }: ConsoleTab, password: string) {
  await withFailedRequests(async () => {
    await visit('/topics/salaries');
    await signIn(page, 'admin', password);
    await page.getByText('a record of salaries').waitFor();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await visit('/topics');
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  });
}
