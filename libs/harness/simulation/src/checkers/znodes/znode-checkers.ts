import type { World } from '../../world';
import type { ReferenceMetadata } from '../reference-metadata';
import { SentOrder } from './sent-order';
import { SequenceNumbers } from './sequence-numbers';
import { SessionExpiryChecker } from './session-expiry-checker';
import { ZnodeHistory } from './znode-history';

/** The checkers that all ZooKeeper clients of a run share. */
export interface ZnodeCheckers {
  readonly history: ZnodeHistory;
  readonly sessionExpiry: SessionExpiryChecker;
}

/** Creates the ZooKeeper checkers and subscribes them to every committed record. */
export function createZnodeCheckers(world: World, truth: Pick<ReferenceMetadata, 'watch'>): ZnodeCheckers {
  const history = new ZnodeHistory(world);
  const sessionExpiry = new SessionExpiryChecker(world);
  const checkers = [history, sessionExpiry, new SentOrder(world), new SequenceNumbers(world)];
  truth.watch((records, { provenance }) => {
    const baseOffset = provenance.offset + 1 - records.length;
    records.forEach((record, index) => {
      for (const checker of checkers) checker.committed(record, baseOffset + index);
    });
  });
  return { history, sessionExpiry };
}
