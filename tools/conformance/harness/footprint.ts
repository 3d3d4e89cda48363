// The memory and file descriptors that a process uses, from /proc.
import { readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { capture } from './process.ts';

/** Segment and index files. They are cached open after any read, so they do not indicate a leak. */
const partitionFile = /-\d+\/\d{20}\.(log|index|timeindex)$/;

/** Resident memory in MiB and number of open descriptors of a process, files of partitions left out. */
export function footprint(pid: number) {
  const kib = Number(capture(/^VmRSS:\s+(\d+) kB/m, readFileSync(`/proc/${pid}/status`, 'utf8')));
  const directory = `/proc/${pid}/fd`;
  const descriptors = readdirSync(directory).filter((each) => !partitionFile.test(target(`${directory}/${each}`)));
  return { rssMib: kib / 1024, descriptors: descriptors.length };
}

/** Returns a function that returns by how many MiB the resident memory of a process has at most exceeded what it is now. */
export function watchPeakMemory(pid: number) {
  const peakKib = () => Number(capture(/^VmHWM:\s+(\d+) kB/m, readFileSync(`/proc/${pid}/status`, 'utf8')));
  // Resets the peak to the current value.
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const beforeKib = peakKib();
  return () => (peakKib() - beforeKib) / 1024;
}

/** Proportional set size (PSS) of a process in MiB: shared pages, mostly program code, count in part. */
export function shareOfMemory(pid: number) {
  const kib = Number(capture(/^Pss:\s+(\d+) kB/m, readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')));
  return kib / 1024;
}

/** The target of a file descriptor; empty if it was just closed. */
function target(link: string) {
  try {
    return readlinkSync(link);
  } catch {
    return '';
  }
}
