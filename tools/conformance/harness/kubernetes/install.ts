// Installs what the one-node Kubernetes of node.sh needs.
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installCondaPackages } from '../conda.ts';
import { expect, run } from '../process.ts';

/** The conda-forge packages, by the directory that they are installed in. CoreDNS conflicts with the others. */
export const kubernetesPackages = {
  kubernetes: ['kubernetes-server=1.34.3', 'kubernetes-node=1.34.3', 'kubernetes-client=1.34.3', 'etcd=3.4.16'],
  dns: ['coredns=1.8.4'],
};

/** Throws an error that says what is missing, unless this process is root and the system packages are installed. */
export async function checkMachine() {
  expect(process.getuid?.() === 0, 'a Kubernetes node needs root');
  for (const program of ['containerd', 'runc', 'ip', 'iptables', 'buildah', 'busybox', 'openssl', 'curl']) {
    const { code } = await run('sh', ['-c', `command -v ${program}`], { anyExit: true });
    expect(code === 0, `${program} is not installed; tools/ci/install-system-packages.sh installs it`);
  }
  expect(existsSync('/usr/lib/cni/bridge'), 'containernetworking-plugins is not installed');
}

/** Builds the image that holds the namespaces of a pod, because the node cannot pull Kubernetes' own. */
async function buildPauseImage(into: string) {
  const context = join(into, 'pause');
  const buildah = ['--root', join(context, 'root'), '--runroot', join(context, 'run'), '--storage-driver', 'vfs'];
  mkdirSync(context);
  copyFileSync('/bin/busybox', join(context, 'busybox'));
  const lines = ['FROM scratch', 'COPY busybox /', 'USER 65535', 'ENTRYPOINT ["/busybox", "sleep", "2147483647"]'];
  writeFileSync(join(context, 'Dockerfile'), lines.join('\n'));
  await run('buildah', [...buildah, 'bud', '--isolation', 'chroot', '-t', 'pause:1', context]);
  await run('buildah', [...buildah, 'push', 'pause:1', `docker-archive:${join(into, 'pause.tar')}:localhost/pause:1`]);
  rmSync(context, { recursive: true });
}

/** Installs the programs of {@link kubernetesPackages} and `pause.tar` into a directory. */
export async function installKubernetes(into: string) {
  for (const [name, packages] of Object.entries(kubernetesPackages))
    await installCondaPackages(join(into, name), packages);
  await buildPauseImage(into);
}
