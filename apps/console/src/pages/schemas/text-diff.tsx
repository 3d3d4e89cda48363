import { printableLines } from '@milena/model/untrusted-text';
import { structuredPatch } from 'diff';
import { useMemo, type ReactNode } from 'react';
import { Empty } from '../../ui/notices';

const CONTEXT_LINES = 6;
/** The time of a diff grows with the square of this number, and it blocks the tab. */
const CHANGED_LINES_MAX = 2_000;
const SHOWN_LINES_MAX = 5_000;

/** The changed lines between two texts, with some lines around them. */
export function TextDiff({ from, to }: { readonly from: string; readonly to: string }): ReactNode {
  const lines = useMemo(() => {
    const options = { context: CONTEXT_LINES, maxEditLength: CHANGED_LINES_MAX };
    const patch = structuredPatch('', '', from, to, undefined, undefined, options);
    return patch?.hunks.flatMap((hunk) => [`@@ line ${hunk.newStart}`, ...hunk.lines]);
  }, [from, to]);
  if (lines === undefined || lines.length > SHOWN_LINES_MAX)
    return <Empty>The versions differ too much to show here. Use milena schema diff.</Empty>;
  if (lines.length === 0) return <Empty>The versions have the same schema.</Empty>;
  return (
    <pre className="text-diff" role="group" aria-label="Differences" tabIndex={0}>
      {lines.map((line, index) => {
        const Line = line.startsWith('+') ? 'ins' : line.startsWith('-') ? 'del' : 'span';
        return (
          <Line key={index} className={line.startsWith('@') ? 'muted' : undefined}>
            {printableLines(line)}
          </Line>
        );
      })}
    </pre>
  );
}
