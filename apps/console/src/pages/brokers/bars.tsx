import type { ReactNode } from 'react';
import { UNKNOWN } from '../../format/numbers';

const DISK_WARNING_PERCENT = 80;
const DISK_DANGER_PERCENT = 90;

interface BarProps {
  readonly label: string;
  readonly percent: number;
}

function Bar({ role, tone, label, percent }: BarProps & { readonly role: string; readonly tone: string }): ReactNode {
  return (
    <span className="brokers-bar" role={role} aria-label={label} aria-valuenow={percent}>
      <span className="brokers-track">
        <span className={`tone-${tone}`} style={{ width: `${percent}%` }} />
      </span>
      {percent}%
    </span>
  );
}

/** Shows how full a file system is, given a fraction from 0 to 1. */
export function DiskMeter({ fraction }: { readonly fraction: number | undefined }): ReactNode {
  if (fraction === undefined) return UNKNOWN;
  const percent = Math.round(fraction * 100);
  const tone = percent >= DISK_DANGER_PERCENT ? 'danger' : percent >= DISK_WARNING_PERCENT ? 'warning' : 'info';
  return <Bar role="meter" tone={tone} label="Disk used" percent={percent} />;
}

/** Shows how many of `total` steps are done. It reaches 100% only with the last step. */
export function Progress({
  label,
  done,
  total,
}: {
  readonly label: string;
  readonly done: number;
  readonly total: number;
}): ReactNode {
  const percent = total === 0 ? 100 : Math.floor((100 * Math.max(0, done)) / total);
  return <Bar role="progressbar" tone="info" label={label} percent={percent} />;
}
