/** Runs the commands of a transcript and returns the output lines of each. */
export interface TranscriptScenario {
  run(words: readonly string[]): readonly string[];
}

/** Runs each line that begins with `> ` and replaces the indented lines below it with the actual output. */
export function playTranscript(text: string, story: TranscriptScenario): string {
  const lines: string[] = [];
  for (const line of text.trimEnd().split('\n')) {
    if (line.startsWith('  ')) continue;
    lines.push(line);
    if (line.startsWith('> ')) lines.push(...story.run(line.slice(2).split(' ')).map((told) => `  ${told}`));
  }
  return `${lines.join('\n')}\n`;
}
