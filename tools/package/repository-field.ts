/** The `repository` of a package that GitHub Actions builds. Trusted publishing on npm requires that of the workflow. */
export function repositoryField({ GITHUB_SERVER_URL, GITHUB_REPOSITORY }: Record<string, string | undefined>) {
  if (!GITHUB_SERVER_URL || !GITHUB_REPOSITORY) return {};
  return { repository: { type: 'git', url: `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git` } };
}
