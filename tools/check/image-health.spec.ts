// Plays the HEALTHCHECK of each image through the schedule of Docker's daemon (daemon/health.go of moby).
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const dockerfile = readFileSync(join(__dirname, '..', '..', 'docker', 'Dockerfile'), 'utf8');
const [development = '', service = ''] = dockerfile.match(/^HEALTHCHECK .*/gm) ?? [];

/** The second at which a container that is ready at `readyS` becomes healthy, or `unhealthy` if it does so first. */
function healthyAtS(check: string, readyS: number): number | 'unhealthy' {
  const option = (name: string, fallback: number) => Number(RegExp(`--${name}=(\\d+)`).exec(check)?.[1] ?? fallback);
  const startPeriodS = option('start-period', 0);
  for (let nowS = 0, failures = 0; failures < option('retries', 3);) {
    nowS += nowS < startPeriodS ? option('start-interval', 5) : option('interval', 30);
    if (nowS >= readyS) return nowS;
    if (nowS >= startPeriodS) failures += 1;
  }
  return 'unhealthy';
}

it.each([
  [0.5, 1],
  [6.5, 7],
  [119.5, 120],
  [200, 'unhealthy'],
])('the development image that is ready after %d s is healthy after: %s', (readyS, expected) => {
  expect(healthyAtS(development, readyS)).toBe(expected);
});

it('probes the image of a service at the same interval during its start as after it', () => {
  expect([1, 29, 36].map((readyS) => healthyAtS(service, readyS))).toEqual([5, 30, 40]);
});

it('builds with Docker 23, which rejects --start-interval', () => {
  expect(development + service).not.toContain('--start-interval');
});
