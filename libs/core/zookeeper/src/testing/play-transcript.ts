/** Runs the commands of a transcript and returns the output lines of each. */
export interface TranscriptScenario {
  run(words: readonly string[]): readonly string[];
}

/** Runs each line that begins with `> ` and replaces the indented lines below it with the actual output. */
export function playTranscript(text: string, scenario: TranscriptScenario): string {
  const lines: string[] = [];
  for (const line of text.trimEnd().split('\n')) {
    if (line.startsWith('  ')) continue;
    lines.push(line);
    if (line.startsWith('> ')) lines.push(...scenario.run(line.slice(2).split(' ')).map((reported) => `  ${reported}`));
  }
  return `${lines.join('\n')}\n`;
}
