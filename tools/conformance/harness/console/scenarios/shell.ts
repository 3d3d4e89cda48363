// The frame around the pages: navigation by keyboard, both themes, the menu on a phone, and an unknown address.
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

export async function run({ page, visit, check }: Scenario) {
  await visit('/no-such-page');
  await page.getByRole('heading', { name: 'Page not found' }).waitFor();

  await page.getByLabel('Theme').selectOption('dark');
  await visit('/');
  const scheme = await page.evaluate<string>('getComputedStyle(document.documentElement).colorScheme');
  expect(scheme === 'dark', `the theme is ${scheme} after a reload`);

  for (const link of await page.getByRole('navigation', { name: 'Main' }).getByRole('link').all()) {
    await link.press('Enter');
    await link.and(page.locator('[aria-current=page]')).waitFor();
    await check();
    const help = (await page.getByRole('link', { name: 'Help' }).getAttribute('href')) ?? '';
    expect(help.startsWith('http://docs.example/milena/operate/web-console.html#'), `Help leads to ${help}`);
  }

  await visit('/brokers/default');

  await page.setViewportSize({ width: 400, height: 800 });
  const navigation = page.getByRole('navigation', { name: 'Main' });
  await page.getByRole('button', { name: 'Menu' }).click();
  await check();
  await navigation.getByRole('link', { name: 'Brokers' }).click();
  await page.getByRole('grid', { name: 'Brokers' }).waitFor();
  await navigation.waitFor({ state: 'hidden' });
}
