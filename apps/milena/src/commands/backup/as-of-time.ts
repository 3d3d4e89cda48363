import { pointInTime } from '@milena/cli-runtime';

/** Parses `--as-of`. Recovery points have times in milliseconds, so a time without a fraction includes its whole second. */
export function asOfTime(text: string): number {
  return pointInTime(text) + (/\.\d/.test(text) ? 0 : 999);
}
