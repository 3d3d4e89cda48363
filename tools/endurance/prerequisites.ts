// What the endurance test needs besides the prerequisites that it shares with conformance.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { cached, copyDependencies, once, unmet } from '../conformance/harness/prerequisites.ts';
import { run } from '../conformance/harness/process.ts';

const JAVA = join(import.meta.dirname, 'clients', 'java');
const POM = join(JAVA, 'pom.xml');
const CLOCK_SOURCE = join(import.meta.dirname, 'hosts', 'clock-offset.c');
const PACKETS_SOURCE = join(import.meta.dirname, 'hosts', 'send-packets.c');
const javaSources = readdirSync(JAVA)
  .filter((name) => name.endsWith('.java'))
  .map((name) => join(JAVA, name));

const contents = (paths: string[]) => paths.map((path) => readFileSync(path, 'utf8'));
const jars = cached('endurance-jars', ...contents([POM]));
const classes = cached('endurance-classes', ...contents([POM, ...javaSources]));
const clock = cached('clock-offset', ...contents([CLOCK_SOURCE]));
const packets = cached('send-packets', ...contents([PACKETS_SOURCE]));

/** Class path of the Java clients, and of Apache Kafka with a logger. */
export const javaClassPath = `${classes}:${join(jars, '*')}`;
/** Path of the LD_PRELOAD library that moves the clock of a host. */
export const clockOffsetLibrary = join(clock, 'clock-offset.so');
/** Path of the program of hosts/send-packets.c. */
export const sendPacketsProgram = join(packets, 'send-packets');

/** The Debian package of each program that the test runs. */
const PACKAGES = {
  ip: 'iproute2',
  tc: 'iproute2',
  nft: 'nftables',
  'mkfs.xfs': 'xfsprogs',
  fsfreeze: 'util-linux',
  javac: 'openjdk-17-jdk-headless',
  mvn: 'maven',
  cc: 'gcc',
};

/** Installs what can be installed into the checkout. Returns why the test cannot run here, or else undefined. */
export async function installPrerequisites() {
  if (process.platform !== 'linux') return 'it needs Linux, for network namespaces and loop devices';
  if (process.getuid?.() !== 0) return 'it needs root, to create network namespaces and to mount loop devices';
  if (!existsSync('/dev/loop-control')) return 'it needs loop devices, and /dev/loop-control does not exist';
  for (const [program, name] of Object.entries(PACKAGES)) {
    const { code } = await run('sh', ['-c', `command -v ${program}`], { anyExit: true });
    if (code !== 0) return `it needs ${program}, from the package ${name}`;
  }
  const problem = await unmet(['xfs', 'python', 'seaweedfs']);
  if (problem !== undefined) return problem;
  await once(jars, (into) => copyDependencies(POM, into));
  await once(classes, (into) => run('javac', ['-proc:none', '-cp', join(jars, '*'), '-d', into, ...javaSources]));
  const flags = ['-O2', '-Wall', '-Wextra', '-Werror'];
  await once(clock, (into) =>
    run('cc', [...flags, '-shared', '-fPIC', '-o', join(into, 'clock-offset.so'), CLOCK_SOURCE, '-ldl']),
  );
  await once(packets, (into) => run('cc', [...flags, '-o', join(into, 'send-packets'), PACKETS_SOURCE]));
  return undefined;
}
