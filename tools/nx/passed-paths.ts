/** How one run of a tool over several paths ended. */
export interface ToolOutcome {
  paths: readonly string[];
  /** Whether the tool exited with code 0. */
  isClean: boolean;
  /** The files in which the tool found a problem. Empty if the tool did not check all paths. */
  failedFiles: readonly string[];
}

/** The paths whose success Nx may cache. A failure that no file in one of the paths explains fails all of them. */
export function passedPaths({ paths, isClean, failedFiles }: ToolOutcome): readonly string[] {
  if (isClean) return paths;
  const contains = (path: string, file: string) => `${file}/`.startsWith(`${path}/`);
  const isExplained = failedFiles.length > 0 && failedFiles.every((file) => paths.some((path) => contains(path, file)));
  return isExplained ? paths.filter((path) => !failedFiles.some((file) => contains(path, file))) : [];
}
