import type { ReactNode } from 'react';
import { formatCount } from '../../format/numbers';
import { Badge } from '../../ui/notices';
import type { ReplicaStatus } from './replica-status';

const OBSERVERS_MAX = 200;
const TONES = {
  Leader: 'info',
  Following: 'success',
  Behind: 'warning',
  Down: 'danger',
  Running: 'neutral',
  Unknown: 'neutral',
} as const;

/** The centre of a voter in percent of the ring's size. It depends only on the voter set, so an election moves no voter. */
function placeOf(index: number, count: number): { readonly left: string; readonly top: string } {
  if (count <= 2) return { left: count === 1 ? '50%' : `${index * 100}%`, top: '50%' };
  const angle = (2 * Math.PI * index) / count;
  // A ring with an odd count has no voter at its bottom, so it is stretched to fill the height.
  const height = 1 + (count % 2 === 0 ? 1 : Math.cos(Math.PI / count));
  return { left: `${50 + 50 * Math.sin(angle)}%`, top: `${(100 * (1 - Math.cos(angle))) / height}%` };
}

/** The voters on a ring, with a line from the leader to each of the others. */
export function VoterRing({ voters }: { readonly voters: readonly ReplicaStatus[] }): ReactNode {
  const placed = voters.map((voter, index) => ({ ...voter, place: placeOf(index, voters.length) }));
  const leader = placed.find(({ state }) => state === 'Leader')?.place;
  return (
    <div className={voters.length > 5 ? 'quorum-ring large' : 'quorum-ring'}>
      <svg aria-hidden="true">
        {leader &&
          placed.map(({ state, place }, index) => (
            <line key={index} data-state={state} x1={leader.left} y1={leader.top} x2={place.left} y2={place.top} />
          ))}
      </svg>
      <ul aria-label="Voters">
        {placed.map(({ nodeId, state, detail, place }, index) => (
          <li key={index} data-state={state} style={place}>
            <strong>Controller {nodeId}</strong>
            <Badge tone={TONES[state]}>{state}</Badge>
            <span className="muted">{detail}</span>
          </li>
        ))}
      </ul>
    </div>
  );
}

interface ObserversProps {
  readonly observers: readonly ReplicaStatus[];
  /** Returns a name such as `Broker 1`. */
  readonly nameOf: (nodeId: number) => string;
}

/** The replicas that fetch the log without voting. Those with a problem come first. */
export function Observers({ observers, nameOf }: ObserversProps): ReactNode {
  const sorted = observers.toSorted(
    (left, right) => Number(left.state === 'Following') - Number(right.state === 'Following'),
  );
  return (
    <div className="quorum-observers">
      <h2>
        Observers <span className="muted">{formatCount(observers.length)}</span>
      </h2>
      <p className="muted">They fetch the log from the leader, and do not vote.</p>
      <ul aria-label="Observers" tabIndex={0}>
        {sorted.slice(0, OBSERVERS_MAX).map(({ nodeId, state, detail }, index) => (
          <li key={index} data-state={state}>
            <span>{nameOf(nodeId)}</span>
            {state !== 'Following' && <Badge tone={TONES[state]}>{state}</Badge>}
            <span className="muted">{detail}</span>
          </li>
        ))}
        {sorted.length > OBSERVERS_MAX && <li>and {formatCount(sorted.length - OBSERVERS_MAX)} more</li>}
      </ul>
    </div>
  );
}
