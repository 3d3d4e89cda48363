// A znode whose name and data are HTML is shown as text, with its ephemeral owner and a watch.
import { ZookeeperSession } from '../../clients/zookeeper/session.ts';
import { expect } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

const NAME = '<img src=x onerror=alert(1)> & 100%';
const DATA = '<script>alert(2)</script><b>bold</b>';
const EPHEMERAL = 1;

export async function run(scenario: Scenario) {
  const { cluster } = scenario;
  const session = new ZookeeperSession(cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER'));
  await session.begin();
  const pings = setInterval(() => void session.request('ping'), 2_000);
  const acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
  const create = (path: string, data = '', flags = 0) => session.request('create', { path, data, acl, flags });
  try {
    await Promise.all([create('/html'), create(`/html/${NAME}`, DATA, EPHEMERAL), create('/many')]);
    await Promise.all(Array.from({ length: 51 }, (_, index) => create(`/many/child-${100 + index}`)));
    await session.request('getData', { path: `/html/${NAME}`, watch: 1 });
    await browse(scenario);
  } finally {
    clearInterval(pings);
    session.drop();
  }
}

async function browse({ page, visit, check }: Scenario) {
  const tree = page.getByRole('treegrid', { name: 'Znodes' });
  const item = (name: string) => tree.getByRole('row').filter({ has: page.getByText(name, { exact: true }) });
  const watch = page.getByRole('grid', { name: 'Watches' }).getByRole('row').filter({ hasText: NAME });

  await visit('/zookeeper');
  await item('html').click();
  await page.keyboard.press('ArrowRight');
  await item(NAME).waitFor();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: `/html/${NAME}` }).waitFor();
  await page.getByText(DATA, { exact: true }).waitFor();
  await watch.waitFor();
  expect((await page.locator('main :is(img, script, b)').count()) === 0, 'the HTML of a znode became elements');
  await check();

  await item('many').getByRole('button').click();
  await tree.getByRole('button', { name: 'Next' }).click();
  await item('child-150').waitFor();

  const owner = page.getByRole('definition').getByRole('link', { name: /^0x/ });
  const sessionId = await owner.innerText();
  await owner.click();
  const sessions = page.getByRole('grid', { name: 'Sessions' }).getByRole('row');
  await sessions.filter({ hasText: sessionId }).getByText(NAME).waitFor();
  await watch.waitFor();
  await check();

  await page.getByRole('link', { name: 'Migration' }).click();
  await page.getByRole('heading', { name: 'No migration' }).waitFor();
}
