import { clipAttribute, type SpanAttributes } from '@milena/platform';

/** Returns the span attribute that holds the path of a znode. */
export function pathAttribute(path: string): SpanAttributes {
  return { 'milena.zookeeper.path': clipAttribute(path) };
}
