// Where the site's links to source files lead by default.

/** The prefix of links to the files of a Git remote on GitHub, without its credentials; empty for any other remote. */
export function repositoryUrlOf(remote: string) {
  const [, name] =
    /^(?:\w+:\/\/)?(?:[^@/]+@)?github\.com[:/]([\w-]+\/[\w.-]+?)(?:\.git)?\/?$/.exec(remote.trim()) ?? [];
  return name === undefined ? '' : `https://github.com/${name}/blob/HEAD`;
}
