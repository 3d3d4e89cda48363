// The commits whose stored data every later version must open.
import { join } from 'node:path';

/** What only some of the commits, or only KRaft mode, can store. `zookeeperAcls` includes users and quotas. */
const CAPABILITIES = [
  'quorum',
  'zookeeperAcls',
  'brokerModes',
  'cidrAcls',
  'schemas',
  'mirrors',
  'tieredStorage',
  'recoveryPoints',
] as const;
export type Capability = (typeof CAPABILITIES)[number];

export type Mode = 'kraft' | 'zookeeper';
export type Shutdown = 'clean' | 'killed';

export const ARCHIVES_DIRECTORY = join(import.meta.dirname, 'archives');

/** The archives by commit, the oldest first. Add entries, but never change or remove one. */
export const ARCHIVES: Record<string, { sha256: string; lacks: readonly Capability[] }> = {
  '9f7bcc0ed': {
    sha256: 'd80098e39c7a1fdb4efc2b2a0a6977ce8f805509524457e84118d25b97b7459c',
    lacks: ['zookeeperAcls', 'brokerModes', 'cidrAcls', 'schemas', 'mirrors', 'tieredStorage', 'recoveryPoints'],
  },
  '6dc9a7908': {
    sha256: '171fde0b715dddcd3ef95556b89d46429dc2e285d34ab52ae9b6a4bd0f463b41',
    lacks: ['schemas', 'mirrors', 'tieredStorage', 'recoveryPoints'],
  },
  '390ef767e': {
    sha256: '309288d8d022f382f3a8f7e3aca8abea63ca69d4a9cc50f73eddc5404e0828ee',
    lacks: ['recoveryPoints'],
  },
  feece2296: { sha256: 'ef5343f46a630e29070a57f9d1b92aa59215d7ff3b0c2a9d90c9e4d974853798', lacks: [] },
};

export const archivePath = (commit: string) => join(ARCHIVES_DIRECTORY, `${commit}.tar.gz`);

/** What `commit` can store in `mode`. A commit without an entry lacks nothing. */
export function capabilitiesOf(commit: string, mode: Mode): readonly Capability[] {
  const ofCommit = CAPABILITIES.filter((each) => !ARCHIVES[commit]?.lacks.includes(each));
  return ofCommit.filter((each) => mode === 'kraft' || each === 'zookeeperAcls');
}
