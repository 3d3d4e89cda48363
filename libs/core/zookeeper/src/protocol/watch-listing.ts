import { boundedLines } from './bounded-lines';

/** The numbers that `wchs` reports. */
export interface WatchCounts {
  readonly watcherCount: number;
  readonly pathCount: number;
  readonly count: number;
}

/** Paths with their sessions (`wchp`), or sessions with their paths (`wchc`). */
export type WatchGroups = Iterable<readonly [string, Iterable<string>]>;

/** The response to `wchs`. */
export function wchsText({ watcherCount, pathCount, count }: WatchCounts): string {
  return `${watcherCount} connections watching ${pathCount} paths\nTotal watches:${count}\n`;
}

/** The response to `wchp` or `wchc`. It reads only as many groups as fit into the response. */
export function watchGroupsText(groups: WatchGroups): string {
  return boundedLines(groupLines(groups));
}

function* groupLines(groups: WatchGroups): Iterable<string> {
  for (const [name, members] of groups) {
    yield name;
    for (const member of members) yield `\t${member}`;
  }
}
