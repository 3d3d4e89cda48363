import type { ZnodeLookup } from '@milena/metadata';

/**
 * Root of ZooKeeper's quotas. `/zookeeper/quota<path>/zookeeper_limits` holds the limits for the subtree at a path. Its
 * sibling `zookeeper_stats` always shows the current usage, regardless of what clients write to it.
 */
const QUOTAS = '/zookeeper/quota';
const LIMITS = 'zookeeper_limits';
const USAGE = 'zookeeper_stats';
/** Bytes of `zookeeper_limits` that are parsed. ZooKeeper's tools write at most 110. */
const LIMITS_BYTES_MAX = 128;

/** Quota usage: number of znodes and total bytes of their data. */
export interface ZnodeUsage {
  readonly count: number;
  readonly bytes: number;
}

/** Returns the usage of the subtree at a path. */
function usage(znodes: ZnodeLookup, path: string): ZnodeUsage {
  const znode = znodes.znode(path);
  if (znode === undefined) return { count: 0, bytes: 0 };
  const { data, descendantCount, descendantBytes } = znode;
  return { count: 1 + descendantCount, bytes: (data?.length ?? 0) + descendantBytes };
}

/** Returns the computed data of a `zookeeper_stats` znode; undefined for any other znode. */
export function usageData(znodes: ZnodeLookup, path: string): Buffer | undefined {
  if (!path.endsWith(`/${USAGE}`) || !path.startsWith(`${QUOTAS}/`)) return undefined;
  const measured = path.slice(QUOTAS.length, -USAGE.length - 1);
  if (measured === '') return undefined;
  const { count, bytes } = usage(znodes, measured);
  return Buffer.from(`count=${count},bytes=${bytes}`);
}

/**
 * Whether a change to one znode would exceed a hard quota. As in ZooKeeper, only the nearest enclosing quota applies.
 * Soft limits are not enforced.
 */
export function exceedsQuota(znodes: ZnodeLookup, path: string, { count, bytes }: ZnodeUsage): boolean {
  const limited = limitedPath(znodes, path);
  if (limited === undefined) return false;
  const limits = limitsOf(znodes.existing(`${QUOTAS}${limited}/${LIMITS}`).data);
  const used = usage(znodes, limited);
  const breaks = (growth: number, sum: number, limit = -1): boolean => growth !== 0 && limit >= 0 && sum > limit;
  return (
    breaks(count, used.count + count, limits.get('countHardLimit')) ||
    breaks(bytes, used.bytes + bytes, limits.get('byteHardLimit'))
  );
}

/** Returns the longest prefix of a path that has a quota. Descends only as deep as the quota tree goes. */
function limitedPath(znodes: ZnodeLookup, path: string): string | undefined {
  let limited: string | undefined;
  for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
    const part = end < 0 ? path : path.slice(0, end);
    const quota = znodes.znode(`${QUOTAS}${part}`);
    if (quota === undefined) return limited;
    if (quota.children.has(LIMITS)) limited = part;
    if (end < 0) return limited;
  }
}

/** Parsed limits by the data of their znode, which never changes in place. A multi checks them for each operation. */
const parsedLimits = new WeakMap<Buffer, ReadonlyMap<string, number>>();

function limitsOf(data: Buffer | undefined): ReadonlyMap<string, number> {
  if (data === undefined) return new Map();
  const limits = parsedLimits.get(data) ?? readLimits(data);
  parsedLimits.set(data, limits);
  return limits;
}

/**
 * Parses limits such as `count=5,bytes=-1=;byteHardLimit=9`. The extra `=` is for old parsers, and -1 means unlimited.
 * Non-numeric values are ignored.
 */
function readLimits(data: Buffer): ReadonlyMap<string, number> {
  const pairs = data
    .toString('utf8', 0, LIMITS_BYTES_MAX)
    .split(/[,;]+/)
    .map((pair) => pair.split('='));
  return new Map(
    pairs.flatMap(([name = '', value = '']) => (/^-?\d{1,15}$/.test(value) ? [[name, Number(value)] as const] : [])),
  );
}
