/** The entry of `cordoned.log.dirs` that stands for all log directories (KIP-1066). */
const ALL = '*';

/** Whether an entry of `cordoned.log.dirs` names the log directory at the absolute `path`. As in `log.dirs`, it may be relative. */
export function cordons(entry: string, path: string): boolean {
  const name = entry.replace(/^\.\//, '').replace(/(?<=[^/])\/+$/, '');
  return entry === ALL || name === path || (!name.startsWith('/') && path.endsWith(`/${name}`));
}

/** Returns the error text if an entry of `value` names none of a broker's log directories `paths`; otherwise undefined. */
export function cordonedLogDirsProblem(value: string, brokerId: string, paths: readonly string[]): string | undefined {
  const entries = value.trim() === '' ? [] : value.split(',').map((entry) => entry.trim());
  const unknown = entries.find((entry) => !paths.some((path) => cordons(entry, path)));
  if (unknown === undefined) return undefined;
  return `invalid entry '${unknown}' in cordoned.log.dirs: the log directories of broker ${brokerId} are ${paths.join()}`;
}
