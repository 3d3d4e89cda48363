import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTranscriptRun } from './testing/transcripts/transcript-commands';
import { replayTranscript } from './testing/transcripts/transcript-text';

const DIR = join(__dirname, '..', 'testdata');

/** `REWRITE=1` replaces the expected output with the actual one. Commit that only if you understand why it changed. */
const REWRITE = process.env['REWRITE'] === '1';

describe('transcripts', () => {
  for (const name of readdirSync(DIR).filter((file) => file.endsWith('.txt'))) {
    test(name, () => {
      const path = join(DIR, name);
      const written = readFileSync(path, 'utf8');
      const played = replayTranscript(written, createTranscriptRun());
      if (REWRITE) writeFileSync(path, played);
      else expect(played).toBe(written);
    });
  }
});
