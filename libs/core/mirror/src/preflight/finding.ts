/** The number of topics or configs that a finding names. */
const NAMED_MAX = 10;

/** Whether each finding blocks a request that does not accept it. The manual's page on mirror topics lists them. */
const BLOCKS = {
  SOURCE_UNAVAILABLE: true,
  CHECK_INCOMPLETE: true,
  TOPIC_UNREADABLE: true,
  ACLS_UNREADABLE: true,
  QUOTAS_UNREADABLE: true,
  SCHEMAS_NOT_MIRRORED: true,
  PLATFORM_TOPIC: true,
  PARTITION_STOPPED: true,
  SYNC_FAILING: true,
  GROUP_DIVERGED: true,
  TOPIC_NAME_TAKEN: true,
  TOPIC_DELETED: true,
  KEYS_SKIPPED: true,
  SCHEMAS_LEFT_BEHIND: true,
  DURABILITY_REDUCED: true,
  SCHEMAS_NOT_SELECTED: false,
  TOPIC_EXCLUDED: false,
  SYNC_NOT_CHECKED: false,
  DEFAULTS_DIFFER: false,
} as const;

/** Something that would stall, weaken or spoil the cutover of a link. */
export interface PreflightFinding {
  readonly code: string;
  /** Whether a request fails unless it accepts the code. */
  readonly isBlocking: boolean;
  /** What is wrong, and the remedy. Commands are in backticks. */
  readonly message: string;
}

export function finding(code: keyof typeof BLOCKS, message: string): PreflightFinding {
  return { code, isBlocking: BLOCKS[code], message };
}

/** One finding for all subjects, of which `message` gets the first few as text; none without subjects. */
export function findingAbout(
  code: keyof typeof BLOCKS,
  subjects: readonly string[],
  message: (named: string) => string,
): readonly PreflightFinding[] {
  if (subjects.length === 0) return [];
  const more = subjects.length > NAMED_MAX ? ` and ${subjects.length - NAMED_MAX} more` : '';
  return [finding(code, message(`${subjects.slice(0, NAMED_MAX).join(', ')}${more}`))];
}

/** The only finding of a check that could not read the source. */
export function sourceUnavailableFinding(reason: string): PreflightFinding {
  return finding(
    'SOURCE_UNAVAILABLE',
    `Nothing was checked, and a promotion would wait for the source. Repair the link, or fail over if the source is lost. The cause: ${reason}`,
  );
}

/** The only finding of a check that reached the source, and then failed or ran out of time. */
export function incompleteCheckFinding(reason: string): PreflightFinding {
  return finding(
    'CHECK_INCOMPLETE',
    `The check did not finish. Repeat it, or check fewer topics at a time with \`milena mirror promote LINK --dry-run --topic TOPIC\`. The cause: ${reason}`,
  );
}
