// `npm run audit`: fails if a runtime dependency has an advisory of moderate or higher severity.
// --if-served   only warn if the registry serves no advisories, as is common for mirrors
import { spawnSync } from 'node:child_process';

type Advisory = Record<'severity' | 'name' | 'title' | 'url', string>;
interface AuditReport {
  vulnerabilities?: Record<string, { via: (Advisory | string)[] }>;
  message?: string;
}

const GRAVE = ['moderate', 'high', 'critical'];

// In offline mode npm would skip the request and report no advisories.
const args = ['audit', '--omit', 'dev', '--package-lock-only', '--offline=false', '--json'];
const { stdout } = spawnSync('npm', args, { encoding: 'utf8' });
const { vulnerabilities, message }: AuditReport = JSON.parse(stdout);
if (vulnerabilities === undefined) {
  console.log(`NOT AUDITED: the registry gives no advisories (${message})`);
  process.exit(process.argv.includes('--if-served') ? 0 : 1);
}
// A package that only depends on a vulnerable one has a string in `via` instead of an advisory.
const advisories = Object.values(vulnerabilities).flatMap(({ via }) => via.filter((each) => typeof each === 'object'));
for (const { severity, name, title, url } of advisories) console.log(`${severity}: ${name}: ${title} (${url})`);
const grave = advisories.filter(({ severity }) => GRAVE.includes(severity));
console.log(`audit: ${advisories.length} advisories, ${grave.length} moderate or worse`);
process.exit(grave.length === 0 ? 0 : 1);
