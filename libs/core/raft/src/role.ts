import type { Candidate } from './roles/candidate';
import type { Follower } from './roles/follower';
import type { Leader } from './roles/leader';
import type { Prospective } from './roles/prospective';
import type { Resigned } from './roles/resigned';
import type { Unattached } from './roles/unattached';

/** A replica's role in its current epoch (Kafka's EpochState). An observer is always unattached or a follower. */
export type Role = Unattached | Prospective | Candidate | Leader | Follower | Resigned;
