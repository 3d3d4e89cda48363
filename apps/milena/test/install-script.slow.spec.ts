import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBundles, bundle, run } from './dev-process';

const CLUSTER_FILE = 'hosts:\n  - { name: first, roles: [controller] }\n';

describe('the install.sh of milena cluster init', () => {
  let dir: string;
  let prefix: string;
  const archives: string[] = [];

  /** The script only starts the CLI, so every archive has the same launcher. */
  function writeArchive(name: string): string {
    mkdirSync(join(dir, name, 'bin'), { recursive: true });
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${bundle('milena')}" "$@"\n`;
    writeFileSync(join(dir, name, 'bin', 'milena'), launcher, { mode: 0o755 });
    spawnSync('tar', ['-czf', `${name}.tar.gz`, name], { cwd: dir });
    return `${name}.tar.gz`;
  }

  beforeAll(async () => {
    buildBundles();
    dir = mkdtempSync(join(tmpdir(), 'milena-install-'));
    archives.push(...['cli', 'controller-quorum', 'broker'].map((name) => writeArchive(`milena-${name}-1.0.0-linux`)));
    for (const text of [CLUSTER_FILE, `${CLUSTER_FILE}  - { name: later, roles: [controller, broker] }\n`]) {
      writeFileSync(join(dir, 'cluster.yaml'), text);
      expect(await run('milena', 'cluster', 'init', join(dir, 'cluster.yaml'))).toMatchObject({ code: 0 });
    }
  });
  beforeEach(() => {
    prefix = mkdtempSync(join(dir, 'host-'));
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  function install(host: string, ...options: string[]) {
    const args = [`cluster/hosts/${host}/install.sh`, '--prefix', prefix, ...options, ...archives];
    const { status, stdout, stderr } = spawnSync('sh', args, { cwd: dir, encoding: 'utf8' });
    return { status, stdout, stderr };
  }
  const disk = (role: string) => join(prefix, 'var/lib/milena', role);
  const directoryId = () =>
    /directory.id=(.*)/.exec(readFileSync(`${disk('controller')}/meta.properties`, 'utf8'))?.[1];
  const isInitialVoter = () => existsSync(`${disk('controller')}/__cluster_metadata-0`);
  const initialVoters = () => readFileSync(join(dir, 'cluster/hosts/first/controller-quorum/storage.env'), 'utf8');

  it('formats an initial controller as a voter once, and its next disk only on request and never as that voter', () => {
    expect(install('first', '--new-cluster')).toMatchObject({ status: 0, stderr: '' });
    expect(install('first')).toMatchObject({ status: 0, stderr: '' });
    expect(isInitialVoter()).toBe(true);
    expect(initialVoters()).toContain(directoryId());

    rmSync(disk('controller'), { recursive: true });
    for (const options of [[], ['--new-cluster']])
      expect(install('first', ...options)).toMatchObject({
        status: 1,
        stderr: expect.stringContaining('Mount the disk'),
      });
    expect(existsSync(disk('controller'))).toBe(false);

    expect(install('first', '--replace-disk').stdout).toContain('milena quorum replace-controller 101');
    expect(isInitialVoter()).toBe(false);
    expect(initialVoters()).not.toContain(directoryId());
  });

  it('installs a cluster with a new id on a used host once the file `formatted` is deleted', async () => {
    install('first', '--new-cluster');
    rmSync(disk('controller'), { recursive: true });
    mkdirSync(join(prefix, 'next'));
    writeFileSync(join(prefix, 'next/cluster.yaml'), CLUSTER_FILE);
    expect(await run('milena', 'cluster', 'init', join(prefix, 'next/cluster.yaml'))).toMatchObject({ code: 0 });
    const script = join(prefix, 'next/cluster/hosts/first/install.sh');
    const installNext = () =>
      spawnSync('sh', [script, '--prefix', prefix, '--new-cluster', '--overwrite'], { encoding: 'utf8' });
    expect(installNext().stderr).toContain(`delete ${prefix}/etc/milena/*/formatted`);
    rmSync(join(prefix, 'etc/milena/controller-quorum/formatted'));
    expect(installNext()).toMatchObject({ status: 0, stderr: '' });
    expect(isInitialVoter()).toBe(true);
  });

  it('does not guess whether an initial controller on a new machine has run before', () => {
    expect(install('first')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/--new-cluster.*--replace-disk/),
    });
    expect(existsSync(disk('controller'))).toBe(false);
  });

  it('gives one of several initial controllers no vote yet, because its host may have been reinstalled', async () => {
    const file = join(prefix, 'cluster.yaml');
    writeFileSync(file, `${CLUSTER_FILE}  - { name: second, roles: [controller] }\n`);
    expect(await run('milena', 'cluster', 'init', file)).toMatchObject({ code: 0 });
    const args = [join(prefix, 'cluster/hosts/first/install.sh'), '--prefix', prefix, '--new-cluster', ...archives];
    expect(spawnSync('sh', args, { cwd: dir, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
    expect(existsSync(`${disk('controller')}/__cluster_metadata-0/pending-repair`)).toBe(true);
  });

  it('formats a later controller to join the quorum, even with --new-cluster, and guards the disk of a broker', () => {
    const { status, stdout } = install('later', '--new-cluster');
    expect({ status, isInitialVoter: isInitialVoter() }).toEqual({ status: 0, isInitialVoter: false });
    expect(stdout).toContain('milena quorum add-controller 102');
    rmSync(disk('broker'), { recursive: true });
    expect(install('later')).toMatchObject({ status: 1, stderr: expect.stringContaining(disk('broker')) });
  });

  it('replaces a file that was edited on the host only with --overwrite', () => {
    install('first', '--new-cluster');
    const file = join(prefix, 'etc/milena/controller-quorum/server.properties');
    writeFileSync(file, 'num.partitions=5\n', { flag: 'a' });
    expect(install('first')).toMatchObject({ status: 0, stderr: expect.stringContaining(`${file} differs`) });
    expect(readFileSync(file, 'utf8')).toContain('num.partitions');
    install('first', '--overwrite');
    expect(readFileSync(file, 'utf8')).not.toContain('num.partitions');
  });

  it('unpacks only the archives of the host, and rejects two versions of one', () => {
    install('first', '--new-cluster');
    expect(readlinkSync(join(prefix, 'opt/milena/controller-quorum'))).toBe('milena-controller-quorum-1.0.0-linux');
    expect(existsSync(join(prefix, 'opt/milena/broker'))).toBe(false);
    const { status, stderr } = install('first', writeArchive('milena-cli-2.0.0-linux'));
    expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining('both archives of cli') });
  });
});
