import type { MetadataRecord } from '@milena/metadata';

/**
 * Returns a stateful predicate, to be called for each record in log order: whether the record created, modified or
 * deleted the znode, or ended the session that owned it.
 */
export function znodeChanges(path: string): (record: MetadataRecord) => boolean {
  let ownerId: number | undefined;
  return (record) => {
    switch (record.type) {
      case 'ZnodeRecord':
        if (record.path !== path) return false;
        ownerId = record.lifetime.sessionId;
        return true;
      case 'ZnodeTransactionRecord': {
        const changes = record.changes.filter((change) => change.path === path);
        for (const change of changes) {
          if (change.kind === 'create') ownerId = change.lifetime.sessionId;
          else if (change.kind === 'delete') ownerId = undefined;
        }
        return changes.length > 0;
      }
      case 'EndZookeeperSessionRecord':
        if (record.sessionId !== ownerId) return false;
        ownerId = undefined;
        return true;
      default:
        return false;
    }
  };
}
