// Checks the files that cannot import the table of services, so that a new service cannot be missing from one of them.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultListeners, PROCESS_ROLES, SERVICES, STATELESS_ROLES, type ProcessRole } from '@milena/model';
import { devKind } from '../../apps/milena/src/dev/dev-kinds.ts';
import { SERVICE_OF } from '../build/services.ts';

const HELM = 'docker/helm/milena';

/** The text that each file must contain for a role. */
function requiredTexts(role: ProcessRole): (readonly [path: string, text: string | RegExp])[] {
  const { app, shortName, listenersKey, ports } = SERVICES[role];
  const [firstPort] = Object.values(ports);
  const isStateless = STATELESS_ROLES.some((each) => each === role);
  const workload = `${HELM}/templates/${isStateless ? 'deployments' : 'stateful-sets'}.yaml`;
  return [
    [`apps/${app}/src/main.ts`, `role: '${role}'`],
    ['apps/milena/package.json', new RegExp(`"implicitDependencies": \\[[^\\]]*"${app}"`)],
    ['apps/milena/src/dev/dev-definition.ts', `--${devKind(role).group} <n>`],
    ['apps/console/src/cluster/node-label.ts', `['${role}', `],
    ['docs/reference/configuration.md', new RegExp(`\\| \`process\\.roles\`.*roles of this process:.*\\b${role}\\b`)],
    ['docs/reference/configuration.md', `\n| \`${listenersKey}\``],
    ['docs/get-started/install.md', app],
    ['docs/operate/docker.md', app],
    ['docs/operate/systemd.md', app],
    [`tools/release/config/${app}.properties`, `\nprocess.roles=${role}\n`],
    [`tools/release/config/${app}.properties`, `\n${listenersKey}=${defaultListeners(role).join()}\n`],
    [`docker/systemd/milena-${app}.service`, `ExecStart=/opt/milena/${app}/bin/milena-${app} `],
    ['docker/systemd/milena.sysusers', ` milena-${shortName} `],
    ['docker/systemd/milena.tmpfiles', `/etc/milena/${app} `],
    ['docker/compose.yaml', `APP: ${app} `],
    ['docker/monitoring/prometheus/prometheus.yaml', `'${shortName}`],
    [`${HELM}/values.yaml`, new RegExp(`\\n${shortName}:\\n( .*\\n)*  image: \\{ repository: milena-${app},`)],
    [`${HELM}/templates/_names.tpl`, new RegExp(`range list .*"${shortName}"`)],
    [`${HELM}/templates/_names.tpl`, new RegExp(`: ${firstPort}\\b`)],
    [`${HELM}/templates/_config.tpl`, new RegExp(`\\n${listenersKey}: .*:${firstPort}\\b`)],
    [workload, new RegExp(`range \\$service := list .*"${shortName}"`)],
    ...(isStateless ? [['docker/entrypoint.sh', new RegExp(`\\b${app}\\b.*\\) ;;`)] as const] : []),
  ];
}

describe.each(PROCESS_ROLES)('the service with the role %s', (role) => {
  it.each(requiredTexts(role))('is in %s', (path, text) => {
    expect(readFileSync(join(__dirname, '..', '..', path), 'utf8')).toMatch(text);
  });
});

describe('the table of services', () => {
  it('has the apps that the scripts build and release', () => {
    expect(Object.entries(SERVICE_OF)).toEqual(PROCESS_ROLES.map((role) => [role, SERVICES[role].app]));
  });

  it('gives each listener of a dev cluster its own port, with up to 50 services of each kind', () => {
    const first = PROCESS_ROLES.flatMap((role) => Object.values(devKind(role).ports));
    const ports = first.flatMap((port) => Array.from({ length: 50 }, (_, index) => port + 100 * index));
    expect(ports).toEqual([...new Set(ports)]);
  });
});
