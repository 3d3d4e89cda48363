import { parseQuantity, quantitySyntax } from '@milena/model/quantity';
import { useState, type ReactNode } from 'react';
import { parseInt32 } from '../../format/numbers';
import { TextField } from '../../ui/fields';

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
          label="Throttle"
          description="What each broker may copy, such as 50 MiB/s."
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
      throttleBytesPerSecond: parseThrottle(throttle),
      maxConcurrentMoves: parseInt32('The number of concurrent moves', moves || '0'),
    }),
  };
}

/** Blank text is 0, the default. A unit is required, because `50` would nearly stop the moves. */
function parseThrottle(text: string): bigint {
  if (text.trim() === '') return 0n;
  const rate = text.includes('B') ? parseQuantity(text, 'B/s') : undefined;
  if (rate === undefined) throw new Error(`The throttle must be ${quantitySyntax('B/s')}.`);
  return rate;
}
