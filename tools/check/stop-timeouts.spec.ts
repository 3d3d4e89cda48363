// Checks that whatever waits for a broker to stop waits as long as the manual says. Each default would kill it earlier.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

it.each([
  ['docs/operate/nodes-and-listeners.md', /--stop-timeout (\d+)/],
  ['docker/systemd/milena-broker.service', /^TimeoutStopSec=(\d+)$/m],
  ['docker/compose.yaml', /^x-broker: .*\n(?: .*\n)* {2}stop_grace_period: (\d+)s$/m],
  ['docker/helm/milena/templates/_pod.tpl', /if eq .service "broker" }}\n.*\n {2}terminationGracePeriodSeconds: (\d+)/],
])('%s gives a broker 15 minutes to stop', (path, pattern) => {
  expect(pattern.exec(readFileSync(join(__dirname, '..', '..', path), 'utf8'))?.[1]).toBe('900');
});
