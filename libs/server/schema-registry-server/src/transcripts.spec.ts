import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RegistryFixture } from './testing/registry-fixture';

const dir = join(__dirname, '..', 'testdata');

/** `REWRITE=1 npm run jest -- schema-registry-server` updates the expected outputs. Review the diff before committing it. */
const rewrite = process.env.REWRITE === '1';

/** Single quotes in a line stand for the escaped quotes of a schema within JSON. */
const unescaped = (text: string): string => text.replaceAll("'", '\\"');

/**
 * Plays the lines `> METHOD PATH [BODY]` and `> record KEY VALUE`, and writes the responses below them, indented. Two
 * instances take turns, so each request goes to one that has not seen the last change. Only a transcript that looks up
 * a GUID shows the GUIDs.
 */
async function play(transcript: string): Promise<string> {
  const fixture = new RegistryFixture();
  fixture.showsGuids = transcript.includes('/guids/');
  const instances = [fixture.start(), fixture.start()];
  const played: string[] = [];
  for (const line of transcript.split('\n').filter((each) => !each.startsWith('  '))) {
    played.push(line);
    const [, method, path = '', body = ''] = /^> (\S+) (\S+) ?(.*)/.exec(line) ?? [];
    if (method === 'record') fixture.records.push({ key: Buffer.from(path), value: Buffer.from(unescaped(body)) });
    else if (method !== undefined) {
      const response = await instances.reverse()[0]!.call(`${method} ${path}`, unescaped(body));
      played.push(`  ${response.replaceAll('\\"', "'")}`);
      // A hit in memory may lag behind a deletion on another instance; a real log follows within milliseconds.
      if (method === 'DELETE') await instances[1]!.call('GET /subjects');
    }
  }
  return played.join('\n');
}

describe('transcripts', () => {
  it.each(readdirSync(dir))('%s', async (name) => {
    const path = join(dir, name);
    const expected = readFileSync(path, 'utf8');
    const played = await play(expected);
    if (rewrite) writeFileSync(path, played);
    else expect(played).toBe(expected);
  });
});
