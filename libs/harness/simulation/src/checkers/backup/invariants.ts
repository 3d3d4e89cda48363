/** The invariants of recovery points. */
export const BACKUP = {
  records: 'RP1 a point has the records from before its offsets',
  keys: 'RP2 a point has the committed state of each key',
  offsets: 'RP3 a point has the committed offsets',
  results: 'RP4 a restored job skips no input',
  objects: 'RP5 the objects of a point exist',
} as const;
