import { useState, type ReactNode } from 'react';
import { parseInt32 } from '../../format/numbers';
import { TextField } from '../../ui/fields';

const MIB = 1_048_576n;

/** The form fields that limit replica moves. `limits` returns their values for a request, and throws if one is invalid. */
export function useMoveLimits(): {
  readonly fields: ReactNode;
  readonly limits: () => { maxConcurrentMoves: number; throttleBytesPerSecond: bigint };
} {
  const [throttle, setThrottle] = useState('');
  const [moves, setMoves] = useState('');
  return {
    fields: (
      <div className="columns">
        <TextField
          label="Throttle in MiB/s"
          description="What each broker may copy."
          placeholder="Default"
          value={throttle}
          onChange={setThrottle}
        />
        <TextField
          label="Concurrent moves"
          description="Partitions that move at the same time."
          placeholder="Default"
          value={moves}
          onChange={setMoves}
        />
      </div>
    ),
    limits: () => ({
      throttleBytesPerSecond: BigInt(parseInt32('The throttle', throttle || '0')) * MIB,
      maxConcurrentMoves: parseInt32('The number of concurrent moves', moves || '0'),
    }),
  };
}
