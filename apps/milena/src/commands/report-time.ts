/** Prints to stderr which time a command has taken `option` for, so that a mistake about the zone shows. */
export function reportTime(option: string, timeMs: number | undefined): void {
  if (timeMs !== undefined) process.stderr.write(`milena: ${option} is ${new Date(timeMs).toISOString()}\n`);
}
