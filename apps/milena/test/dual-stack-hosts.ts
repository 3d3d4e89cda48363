import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const PRELOAD = `
const dns = require('node:dns');
const { lookup } = dns;
const { lookup: lookupAsync } = dns.promises;
const both = [{ address: '::1', family: 6 }, { address: '127.0.0.1', family: 4 }];
dns.lookup = (host, options, done = options) => {
  if (!names.includes(host)) return lookup(host, done === options ? {} : options, done);
  process.nextTick(done, null, ...(options.all ? [both] : ['::1', 6]));
};
dns.promises.lookup = async (host, options) =>
  names.includes(host) ? (options?.all ? both : both[0]) : lookupAsync(host, options);
`;

/**
 * Returns environment variables under which a Node process resolves `names` to ::1 and then 127.0.0.1, as glibc resolves
 * `localhost` when the hosts file lists both. Writes one file into `dir`.
 */
export function dualStackHosts(dir: string, names: readonly string[]): Readonly<Record<string, string>> {
  const file = join(dir, 'dual-stack-hosts.cjs');
  writeFileSync(file, `const names = ${JSON.stringify(names)};${PRELOAD}`);
  return { NODE_OPTIONS: `--require ${JSON.stringify(file)}` };
}
