import type { Disk } from '@milena/platform';
import { type BootstrapVoters, VoterSet } from '@milena/raft';
import { readBootstrapCheckpoint, UnusableBootstrapCheckpoint } from './bootstrap-checkpoint';
import { voterSet } from '../log/metadata-raft-batches';
import type { QuorumStateFormat } from './quorum-state-file';
import type { RaftDriverOptions, StaticVoter } from '../raft-driver-options';

/**
 * Returns the voters that apply until the log has a voter set: those of the bootstrap checkpoint, or the static voters.
 * Throws UnusableBootstrapCheckpoint if both exist, or if there are neither voters nor bootstrap servers.
 */
export function bootstrapVoters(
  disk: Disk,
  dir: string,
  { staticVoters = [], bootstrapServers = [] }: Pick<RaftDriverOptions, 'staticVoters' | 'bootstrapServers'>,
): BootstrapVoters {
  const checkpoint = readBootstrapCheckpoint(disk, dir);
  if (checkpoint === undefined || checkpoint.kraftVersion === 0) {
    if (staticVoters.length === 0 && bootstrapServers.length === 0) {
      throw new UnusableBootstrapCheckpoint(
        `${dir} was formatted without voters; set controller.quorum.bootstrap.servers or controller.quorum.voters`,
      );
    }
    const source = staticVoters.length > 0 ? 'static' : 'checkpoint';
    return { voters: staticVoterSet(staticVoters), source };
  }
  if (staticVoters.length > 0) {
    // Two conflicting voter sets could form two quorums (KAFKA-19489).
    throw new UnusableBootstrapCheckpoint(
      `${dir} was formatted with voters, so controller.quorum.voters must not be set`,
    );
  }
  return { voters: voterSet(checkpoint.voters), source: 'checkpoint' };
}

/**
 * Chooses the quorum-state format: version 0 for static voters, version 1 if the voter set is or will be in the log
 * (KIP-853).
 */
export function quorumStateFormat({ source, voters }: BootstrapVoters, kraftVersion: number): QuorumStateFormat {
  return source === 'static' && kraftVersion === 0 ? { dataVersion: 0, voterIds: voters.ids } : { dataVersion: 1 };
}

/** Builds the static voter set. Until a voter reports otherwise, it is assumed to support kraft.version 0 and 1. */
function staticVoterSet(voters: readonly StaticVoter[]): VoterSet {
  return VoterSet.of(voters.map(({ id, endpoint }) => ({ key: { id }, endpoint, kraftVersions: { min: 0, max: 1 } })));
}
