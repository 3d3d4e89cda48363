import { finding, type PreflightFinding } from './finding';
import type { PreflightInput, SyncProblem } from './preflight-input';

/** The number of problems that a finding quotes. */
const QUOTED_MAX = 3;

/** Returns what the link's last round has found about these topics and their groups. */
export function syncFindings(input: PreflightInput, names: ReadonlySet<string>): readonly PreflightFinding[] {
  const { image, linkId, syncProblems } = input;
  if (linkId === '') return [];
  if (syncProblems === undefined) {
    const message =
      'The groups and the creation of topics were not checked, because the link is paused or has no recent round. Resume a paused link, and repeat the check.';
    return [finding('SYNC_NOT_CHECKED', message)];
  }
  const problems = syncProblems.filter(
    ({ topic, topicIds }) =>
      (topic === undefined || names.has(topic)) &&
      (topicIds?.some((id) => names.has(image.topicById(id)?.name ?? '')) ?? true),
  );
  const stalls = problems.filter(({ blocksPromotion }) => blocksPromotion === true);
  const groups = problems.filter(({ divergesGroup }) => divergesGroup === true);
  const findings: PreflightFinding[] = [];
  if (stalls.length > 0) {
    const remedy = 'Remove the cause, or add the topic or group to `--exclude-topics` or `--exclude-groups`.';
    findings.push(
      finding('SYNC_FAILING', `A promotion would wait for what the link cannot sync. ${quote(stalls)} ${remedy}`),
    );
  }
  if (groups.length > 0) {
    const remedy =
      'Unless a group has moved here on purpose, stop its members here and run `milena group delete GROUP`; the link then copies its offsets again. Let a group that is before `--since` catch up at the source.';
    findings.push(finding('GROUP_DIVERGED', `Consumers could skip or repeat records. ${quote(groups)} ${remedy}`));
  }
  return findings;
}

function quote(problems: readonly SyncProblem[]): string {
  const quoted = problems.slice(0, QUOTED_MAX).map(({ message }) => (message.endsWith('.') ? message : `${message}.`));
  if (problems.length > QUOTED_MAX) quoted.push(`There are ${problems.length} such problems.`);
  return quoted.join(' ');
}
