import { useEffect, useState } from 'react';

/** Whether a condition has held without a break for `durationMs`. */
export function useHasLasted(condition: boolean, durationMs: number): boolean {
  const [hasLasted, setLasted] = useState(false);
  useEffect(() => {
    if (!condition) return undefined;
    const timer = setTimeout(() => setLasted(true), durationMs);
    return () => {
      clearTimeout(timer);
      setLasted(false);
    };
  }, [condition, durationMs]);
  return condition && hasLasted;
}
