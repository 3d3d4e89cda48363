import type { PartitionState } from '@milena/metadata';
import { NO_NODE, type Uuid } from '@milena/model';
import type { PartitionRules } from './partition-rules';

/**
 * How a leader is chosen. ONLINE: the leader stays while it can; uncleanly only where the topic allows it. PREFERRED: the
 * first replica is tried before the present leader, and nobody uncleanly. UNCLEAN: as ONLINE, allowed whatever the topic
 * says, because an operator demands it (KIP-460).
 */
export type ElectionKind = 'ONLINE' | 'PREFERRED' | 'UNCLEAN';

/** Who leads, NO_NODE for nobody. */
export interface Elected {
  readonly leader: number;
  /** The leader may lack records that were acknowledged. */
  readonly unclean: boolean;
}

/** What an election sees. */
export interface ElectionInput {
  readonly kind: ElectionKind;
  readonly before: PartitionState;
  /** The replicas once the change has taken effect, like the others below. */
  readonly replicas: readonly number[];
  /** Parallel to `replicas`. */
  readonly directories: readonly Uuid[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly rules: PartitionRules;
  /** The replica that an unclean election chooses if it is active: the one with the most complete log. */
  readonly uncleanLeader?: number | undefined;
}

const NO_LEADER: Elected = { leader: NO_NODE, unclean: false };

/**
 * Elects a leader by KRaft's rules. A replica can be elected when it is in the ISR, or in the ELR while the ISR is empty,
 * its broker is active, and the broker has the directory the replica was put in: the same broker with another disk has
 * none of the records. The present leader stays while that holds for it, else the first replica in order of assignment
 * follows.
 *
 * Every other election is unclean. The only replica of a partition is elected even after an unclean shutdown, because no
 * other broker can have more records. Unlike in Kafka, the last known leader of a replicated partition is not: it may have
 * lost records that another replica still has. Where there is a choice and the ELR is in use, an ONLINE election leaves the
 * partition offline until the logs are compared (`recoverLeader`).
 */
export function electLeader(input: ElectionInput): Elected {
  const { kind, before, replicas, directories, isr, elr, rules, uncleanLeader } = input;
  const canServe = (id: number): boolean => {
    const directory = directories[replicas.indexOf(id)];
    return directory !== undefined && rules.isActive(id) && rules.hasDirectory(id, directory);
  };
  const candidates = isr.length === 0 ? elr : isr;
  const isEligible = (id: number): boolean => candidates.includes(id) && canServe(id);
  const [preferred] = replicas;
  if (kind === 'PREFERRED' && preferred !== undefined && isEligible(preferred)) return clean(preferred);
  if (isEligible(before.leader)) return clean(before.leader);
  const next = replicas.find(isEligible);
  if (next !== undefined) return clean(next);
  if (replicas.length === 1 && rules.elrEnabled && replicas.every(canServe)) {
    return unclean(preferred);
  }
  if (kind === 'PREFERRED' || (kind === 'ONLINE' && !rules.uncleanAllowed)) return NO_LEADER;
  const active = replicas.filter((id) => rules.isActive(id));
  if (kind === 'ONLINE' && rules.elrEnabled && active.length > 1) return NO_LEADER;
  return unclean(active.find((id) => id === uncleanLeader) ?? active[0]);
}

function unclean(leader: number | undefined): Elected {
  return leader === undefined ? NO_LEADER : { leader, unclean: true };
}

function clean(leader: number): Elected {
  return { leader, unclean: false };
}
