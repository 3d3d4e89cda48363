import { pointInTime } from '@milena/cli-runtime';
import { reportTime } from '../report-time';

/** Parses `--as-of`. Recovery points have times in milliseconds, so a time without a fraction includes its whole second. */
export function asOfTime(text: string): number {
  const timeMs = pointInTime(text) + (/\.\d/.test(text) ? 0 : 999);
  reportTime('--as-of', timeMs);
  return timeMs;
}
