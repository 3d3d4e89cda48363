import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { playTranscript } from './testing/transcript';

const dir = join(__dirname, '..', 'testdata');

/** `REWRITE=1 npm run jest -- libs/core/groups/` regenerates the expected outputs. Review the diff before committing. */
const rewrite = process.env.REWRITE === '1';

describe('transcripts', () => {
  it.each(readdirSync(dir).filter((name) => name.endsWith('.txt')))('%s', (name) => {
    const path = join(dir, name);
    const expected = readFileSync(path, 'utf8');
    const played = playTranscript(expected);
    if (rewrite) writeFileSync(path, played);
    else expect(played).toBe(expected);
  });
});
