import { printable } from '@milena/cli-runtime';

/** One line of the report. A BLOCKER would lose data, weaken security or stop a node, and prevents the adoption. */
export interface Finding {
  readonly level: 'BLOCKER' | 'NOTE';
  readonly text: string;
}

export function blocker(text: string): Finding {
  return { level: 'BLOCKER', text };
}

export function note(text: string): Finding {
  return { level: 'NOTE', text };
}

export function isBlocker({ level }: Finding): boolean {
  return level === 'BLOCKER';
}

/** Formats the findings one per line, with the blockers last, where a terminal still shows them. */
export function reportText(findings: readonly Finding[]): string {
  const sorted = [...findings.filter((each) => !isBlocker(each)), ...findings.filter(isBlocker)];
  return sorted.map(({ level, text }) => `${level.padEnd(8)} ${printable(text)}\n`).join('');
}
