import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ClientScenario } from './testing/client-scenario';
import { playTranscript } from './testing/play-transcript';
import { TreeScenario } from './testing/tree-scenario';

const testdata = join(__dirname, '..', 'testdata');

/** `REWRITE=1 npm run jest -- libs/core/zookeeper/` regenerates the expected output. Review the diff before committing. */
const rewrite = process.env.REWRITE === '1';

describe.each([
  ['the tree', '.', TreeScenario],
  ['a client', 'client', ClientScenario],
])('transcripts of %s', (_, capacity, Scenario) => {
  const dir = join(testdata, capacity);
  it.each(readdirSync(dir).filter((name) => name.endsWith('.txt')))('%s', (file) => {
    const path = join(dir, file);
    const expected = readFileSync(path, 'utf8');
    const played = playTranscript(expected, new Scenario());
    if (rewrite) writeFileSync(path, played);
    else expect(played).toBe(expected);
  });
});
