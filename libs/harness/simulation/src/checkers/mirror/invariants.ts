/** The invariants of mirror topics, as the README lists them. */
export const MIRROR = {
  batches: 'MR1 a mirror holds the batches of its source',
  gaps: 'MR2 every gap is reported',
  deletions: 'MR3 nothing mirrored is deleted without a record',
  reports: 'MR4 what a mirror reports has happened',
  reads: 'MR5 consumers read the committed log',
  offsets: 'MR6 group offsets follow the source within the mirror',
  promotion: 'MR7 a promotion has everything',
  outcomes: 'MR8 transactions retain their outcome',
  writes: 'MR9 no write is accepted before the cutover, and none is lost after it',
} as const;
