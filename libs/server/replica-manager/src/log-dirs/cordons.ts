/** The entry of `cordoned.log.dirs` that stands for all log directories (KIP-1066). */
const ALL = '*';

/** Whether an entry of `cordoned.log.dirs` names the log directory at the absolute `path`. As in `log.dirs`, it may be relative. */
export function cordons(entry: string, path: string): boolean {
  const name = entry.replace(/^\.\//, '').replace(/(?<=[^/])\/+$/, '');
  return entry === ALL || name === path || (!name.startsWith('/') && path.endsWith(`/${name}`));
}
