import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { useEffect, useReducer, type ReactNode } from 'react';
import { formatAge, formatTime } from '../format/time';

/** A time with its age, which counts up, e.g. `2026-12-28 14:03:59 (42 s ago)`. */
export function Age({ timeMs }: { readonly timeMs: number }): ReactNode {
  const [, tick] = useReducer((ticks: number) => ticks + 1, 0);
  useEffect(() => {
    const timer = setInterval(tick, 1_000);
    return () => clearInterval(timer);
  }, []);
  const time = timestampFromMs(timeMs);
  // A screen reader does not announce the changes of a timer.
  return (
    <span role="timer">
      {formatTime(time)} ({formatAge(time)})
    </span>
  );
}
