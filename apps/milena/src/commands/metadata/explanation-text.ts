/** A record of an explanation, from a log directory or from the admin gateway. */
export interface ExplanationLine {
  /** The record as a line of `milena metadata dump`, with its line break. */
  readonly text: string;
  readonly isCause: boolean;
  readonly isCauseUnknown: boolean;
  /** Empty if the record has no trace. */
  readonly traceId: string;
}

const BECAUSE = '  because';
const NOTE_INDENT = ' '.repeat(25);

/** Formats the table of `milena why`. A cause precedes its change in `lines`, and follows it in the text. */
export function explanationText(lines: readonly ExplanationLine[]): string {
  let result = '';
  let causes = '';
  for (const { text, isCause, isCauseUnknown, traceId } of lines) {
    if (isCause) {
      causes += `${BECAUSE}${text}`;
      continue;
    }
    result += `${' '.repeat(BECAUSE.length)}${text}${causes}`;
    if (isCauseUnknown) result += `${NOTE_INDENT}cause unknown: the metadata log does not record it\n`;
    if (traceId !== '') result += `${NOTE_INDENT}trace ${traceId}\n`;
    causes = '';
  }
  return result;
}
