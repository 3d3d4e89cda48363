import { offset, type Offset } from '@milena/model';

const FIRST = 2 ** 52;
const PER_CONTROLLER = 2 ** 32;

/**
 * Returns the first metadata offset of a controller epoch. ZooKeeper mode has no log, so offsets are synthetic. They
 * increase from one controller to the next and exceed any zxid, so that a broker epoch precedes all metadata, as in
 * KRaft mode.
 */
export function firstOffset(controllerEpoch: number): Offset {
  return offset(FIRST + controllerEpoch * PER_CONTROLLER);
}
