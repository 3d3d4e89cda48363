// What a process holds of the machine, as the kernel counts it.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { capture } from './process.mjs';

/** Files of partitions, which a process keeps open while it may: whoever reads one that was closed leaves it open. */
const partitionFile = /-\d+\/\d{20}\.(log|index|timeindex)$/;

/** Resident memory in MiB and number of open descriptors of a process, files of partitions left out. */
export function footprint(pid) {
  const kib = Number(capture(/^VmRSS:\s+(\d+) kB/m, readFileSync(`/proc/${pid}/status`, 'utf8')));
  const folder = `/proc/${pid}/fd`;
  const descriptors = readdirSync(folder).filter((each) => !partitionFile.test(target(`${folder}/${each}`)));
  return { rssMib: kib / 1024, descriptors: descriptors.length };
}

/** MiB of memory that a process takes of the machine: of pages that several have, the program's own code above all, its share. */
export function shareOfMemory(pid) {
  const kib = Number(capture(/^Pss:\s+(\d+) kB/m, readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')));
  return kib / 1024;
}

/** What a descriptor stands for; nothing when it was closed just now. */
function target(link) {
  try {
    return readlinkSync(link);
  } catch {
    return '';
  }
}
