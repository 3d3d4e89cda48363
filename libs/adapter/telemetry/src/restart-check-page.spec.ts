import { createRestartCheckPage } from './restart-check-page';

describe('the restart check page', () => {
  it('runs one check for a flood of requests, and rejects those beyond the limit', async () => {
    let checks = 0;
    const request = createRestartCheckPage(() => Promise.resolve({ safe: ++checks > 0 }));
    const pages = await Promise.all(Array.from({ length: 1_500 }, request));
    expect([checks, pages.filter(({ status }) => status === 200).length]).toEqual([1, 1_000]);
  });

  it('never responds with a check that began before the request', async () => {
    let safe = true;
    let later: ReturnType<typeof request> | undefined;
    const request = createRestartCheckPage(() => {
      const result = { safe };
      safe = false;
      later ??= request();
      return Promise.resolve(result);
    });
    expect((await request()).status).toBe(200);
    expect((await later)?.status).toBe(503);
  });

  it('is not safe if the check throws', async () => {
    const { status, json } = await createRestartCheckPage(() => Promise.reject(new Error('broken')))();
    expect([status, json.toString()]).toEqual([503, expect.stringContaining('broken')]);
  });
});
