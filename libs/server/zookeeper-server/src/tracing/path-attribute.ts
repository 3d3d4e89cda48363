import type { SpanAttributes } from '@milena/platform';

/** Length at which a path is truncated in a span. A client's path can be as long as its packet. */
const PATH_LENGTH_MAX = 256;

/** Returns the span attribute that holds the path of a znode. */
export function pathAttribute(path: string): SpanAttributes {
  return { 'milena.zookeeper.path': path.slice(0, PATH_LENGTH_MAX) };
}
