import { readFileSync } from 'node:fs';

/** The limit to assume if the operating system does not report one: the usual shell default. */
const USUAL_LIMIT = 1024;

/**
 * The maximum number of files and sockets that this process may have open (`ulimit -n`). Node.js raises the soft limit
 * to the hard limit.
 */
export function openFilesLimit(): number {
  let limits: string;
  try {
    limits = readFileSync('/proc/self/limits', 'utf8');
  } catch {
    // Only Linux has this file. The diagnostic report works everywhere but takes a few milliseconds.
    return limitIn(JSON.stringify(process.report.getReport()), /"open_files":\{"soft":"?(\d+|unlimited)/);
  }
  return limitIn(limits, /^Max open files +(\d+|unlimited)/m);
}

function limitIn(text: string, pattern: RegExp): number {
  const found = pattern.exec(text)?.[1];
  if (found === undefined) return USUAL_LIMIT;
  return found === 'unlimited' ? Infinity : Number(found);
}
