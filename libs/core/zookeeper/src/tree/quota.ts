import type { ZnodeLookup } from '@milena/metadata';

/**
 * Quotas as ZooKeeper's tools set them: `/zookeeper/quota<path>/zookeeper_limits` says how much there may be at a path and below
 * it, and `zookeeper_stats` beside it shows how much there is, whatever a client writes there.
 */
const QUOTAS = '/zookeeper/quota';
const LIMITS = 'zookeeper_limits';
const USAGE = 'zookeeper_stats';
/** Bytes of `zookeeper_limits` that are parsed, for every change below it. ZooKeeper's tools write at most 110. */
const LIMITS_BYTES_MAX = 128;

/** Znodes, and the bytes of their data. */
export interface ZnodeUsage {
  readonly count: number;
  readonly bytes: number;
}

/** What is at a path and below it. */
function usage(znodes: ZnodeLookup, path: string): ZnodeUsage {
  const znode = znodes.znode(path);
  if (znode === undefined) return { count: 0, bytes: 0 };
  const { data, descendantCount, descendantBytes } = znode;
  return { count: 1 + descendantCount, bytes: (data?.length ?? 0) + descendantBytes };
}

/** Data of the znode that shows the usage of a path; undefined for any other znode. */
export function usageData(znodes: ZnodeLookup, path: string): Buffer | undefined {
  if (!path.endsWith(`/${USAGE}`) || !path.startsWith(`${QUOTAS}/`)) return undefined;
  const measured = path.slice(QUOTAS.length, -USAGE.length - 1);
  if (measured === '') return undefined;
  const { count, bytes } = usage(znodes, measured);
  return Buffer.from(`count=${count},bytes=${bytes}`);
}

/**
 * Whether a change of one znode would break a hard limit. The innermost quota above it counts and no other, as in ZooKeeper; its
 * soft limits are for people to look at.
 */
export function exceedsQuota(znodes: ZnodeLookup, path: string, { count, bytes }: ZnodeUsage): boolean {
  const limited = limitedPath(znodes, path);
  if (limited === undefined) return false;
  const limits = readLimits(znodes.existing(`${QUOTAS}${limited}/${LIMITS}`).data);
  const used = usage(znodes, limited);
  const breaks = (growth: number, sum: number, limit = -1): boolean => growth !== 0 && limit >= 0 && sum > limit;
  return (
    breaks(count, used.count + count, limits.get('countHardLimit')) ||
    breaks(bytes, used.bytes + bytes, limits.get('byteHardLimit'))
  );
}

/** The longest part of a path that has a quota. Goes only as far down as there are any. */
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

/** `count=5,bytes=-1=;byteHardLimit=9`: the second = is for parsers of old, and -1 is no limit. What is no number is not there. */
function readLimits(data: Buffer | undefined): ReadonlyMap<string, number> {
  const pairs = (data?.toString('utf8', 0, LIMITS_BYTES_MAX) ?? '').split(/[,;]+/).map((pair) => pair.split('='));
  return new Map(
    pairs.flatMap(([name = '', value = '']) => (/^-?\d{1,15}$/.test(value) ? [[name, Number(value)] as const] : [])),
  );
}
