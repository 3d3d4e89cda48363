import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildSync } from 'esbuild';
import type { ResolvedSchema, Result } from '@milena/model';
import { createSchemaEngine, createSharedSchemaEngine, SHARED_ENGINE_LIMITS, type SchemaEngineOptions } from '../src';

const MIB = 1024 * 1024;
const OPTIONS = { framing: 'plain', messageName: undefined } as const;
/** `RecordDecoder` sends a payload again only after this error. */
const POSTPONED = /^THROTTLING_QUOTA_EXCEEDED: Other payloads/;
const directory = mkdtempSync(join(tmpdir(), 'schema-engine-'));

const workerFile = join(directory, 'schema-worker.js');
const engineWith = (limits: SchemaEngineOptions = {}) => createSchemaEngine({ workerFile, ...limits });
const schema = (text: string): ResolvedSchema => ({ type: 'AVRO', text, imports: [] });
const payloads = (...texts: string[]) => texts.map((text) => Buffer.from(text));
const textOf = (result: Result<string>) => (result.ok ? result.value : `${result.error.code}: ${result.error.message}`);

async function decode(limits: SchemaEngineOptions, ...texts: string[]): Promise<string[]> {
  const results = await engineWith(limits).decode(schema('s'), payloads(...texts), OPTIONS);
  if (!results.ok) throw new Error(results.error.message);
  return results.value.map((each) => (each.ok ? each.value.json : textOf(each)));
}

beforeAll(() => {
  const entryPoints = { 'schema-worker': join(__dirname, 'hostile-worker.ts'), engine: join(__dirname, '../src') };
  buildSync({ entryPoints, outdir: directory, bundle: true, platform: 'node', conditions: ['@milena/source'] });
});
afterAll(() => rmSync(directory, { recursive: true }));

describe('the schema engine', () => {
  it.each([
    ['spin', { cpuMsMax: 100 }, /^POLICY_VIOLATION: .*CPU time limit of 100 ms/],
    ['fill heap', { memoryBytesMax: 64 * MIB }, /^POLICY_VIOLATION: .*memory limit/],
    ['fill buffers', { memoryBytesMax: 64 * MIB }, /^POLICY_VIOLATION: .*memory limit/],
    ['recurse', {}, /^POLICY_VIOLATION: .*nesting depth/],
    ['large', { outputBytesMax: 1_000 }, /^POLICY_VIOLATION: .*size limit of 1000 bytes/],
    ['a long schema', { schemaBytesMax: 12 }, /^POLICY_VIOLATION: .*limit of 12 bytes/],
    ['throw', {}, /^INVALID_REQUEST: x{2000}\.\.\.$/],
  ])('fails only the call "%s", and serves the calls around it', async (text, limits, expected) => {
    const engine = engineWith(limits);
    const results = await Promise.all(['before', text, 'after'].map((each) => engine.serialize(schema(each))));
    expect(results.map(textOf)).toEqual(['before', expect.stringMatching(expected), 'after']);
  });

  it('replaces a thread that retains half of the memory limit', async () => {
    const engine = engineWith({ memoryBytesMax: 64 * MIB });
    const results = await Promise.all(
      ['thread', 'leak', 'thread', 'leak', 'thread'].map((each) => engine.serialize(schema(each))),
    );
    const [first, , second, , third] = results.map(textOf);
    expect(second).toBe(first);
    expect(Number(third)).toBeGreaterThan(Number(first));
  });

  it('does not count the time that a format takes to load', async () => {
    expect(textOf(await engineWith({ cpuMsMax: 100 }).serialize({ ...schema('ok'), type: 'JSON' }))).toBe('ok');
  });

  it('reports a worker that cannot start or load a format', async () => {
    const missing = engineWith({ workerFile: join(directory, 'missing.js') });
    expect(textOf(await missing.serialize(schema('ok')))).toMatch(/^UNKNOWN_SERVER_ERROR: .*missing\.js/);
    const unloadable = await engineWith().serialize({ ...schema('ok'), type: 'PROTOBUF' });
    expect(textOf(unloadable)).toMatch(/^UNKNOWN_SERVER_ERROR: .*missing module/);
  });

  it.each([{ queuedCallsMax: 4 }, { queuedBytesMax: 20 }])(
    'rejects the calls of a principal beyond half of %o until it has space, but not those of another',
    async (limits) => {
      const engineOf = createSharedSchemaEngine({ workerFile, ...limits });
      const calls = ['a', 'b', 'c'].map((each) => engineOf('mallory').serialize(schema(each)));
      const results = await Promise.all([...calls, engineOf('alice').serialize(schema('d'))]);
      expect(results.map(textOf)).toEqual(['a', 'b', expect.stringMatching(/^THROTTLING_QUOTA_EXCEEDED/), 'd']);
      expect(textOf(await engineOf('mallory').serialize(schema('e')))).toBe('e');
    },
  );

  it('does not let each call of a series wait for a slow call of another principal', async () => {
    const engineOf = createSharedSchemaEngine({ workerFile });
    const mallory = engineOf('mallory');
    let slowCount = 0;
    const slow = Promise.all([1, 2, 3].map(() => mallory.serialize(schema('slow')).then(() => slowCount++)));
    for (const text of ['a', 'b', 'c', 'd']) await engineOf('alice').serialize(schema(text));
    expect(slowCount).toBeLessThan(3);
    await slow;
  }, 60_000);

  it('parses a schema once, unless its references differ or 500 others were used since', async () => {
    const engine = engineWith();
    async function parseCount(each: ResolvedSchema): Promise<number> {
      const forms = await engine.parse(each);
      return forms.ok ? Number(forms.value.normalized) : NaN;
    }
    expect([await parseCount(schema('a')), await parseCount(schema('a'))]).toEqual([1, 1]);
    expect(await parseCount({ ...schema('a'), imports: [{ name: 'b', text: 'b' }] })).toBe(2);
    await Promise.all(Array.from({ length: 499 }, (_, index) => engine.parse(schema(String(index)))));
    expect(await parseCount(schema('a'))).toBe(502);
  });

  it('compares a reader with a writer, also one of another type', async () => {
    const engine = engineWith();
    const compare = (writer: ResolvedSchema) => engine.compare({ reader: schema('r'), writer });
    expect(await compare(schema('w'))).toMatchObject({ value: [{ kind: 'r', description: 'w' }] });
    expect(await compare(schema('invalid'))).toMatchObject({ error: { code: 'INVALID_REQUEST' } });
    expect(await compare({ ...schema('w'), type: 'JSON' })).toMatchObject({
      value: [{ kind: 'SCHEMA_TYPE_MISMATCH' }],
    });
  });

  it('returns a bounded number of reasons, each of a bounded length', async () => {
    const reasons = await engineWith().compare({ reader: schema('many'), writer: schema('w'.repeat(3_000)) });
    const text = `${'w'.repeat(2_000)}...`;
    expect(reasons.ok && reasons.value.length).toBe(100);
    expect(reasons.ok && reasons.value[0]).toEqual({ kind: 'many', path: text, description: text });
  });

  it('rejects a small schema whose forms are large, but not a large schema', async () => {
    const engine = engineWith();
    expect(await engine.parse(schema('expand'))).toMatchObject({ error: { code: 'POLICY_VIOLATION' } });
    expect((await engine.parse(schema('x'.repeat(MIB)))).ok).toBe(true);
  });

  it('keeps its thread between calls, stops it when idle, and lets the process end', async () => {
    const script = `
      const engine = require('./engine.js').createSchemaEngine({ idleMs: 1 });
      const thread = async (each) => (await each.serialize({ type: 'AVRO', text: 'thread', imports: [] })).value;
      (async () => {
        const ids = [await thread(engine), await thread(engine)];
        await new Promise((resolve) => setTimeout(resolve, 20));
        ids.push(await thread(engine), await thread(require('./engine.js').createSchemaEngine({ idleMs: 1e9 })));
        console.log(ids.join());
      })();`;
    const { stdout } = await promisify(execFile)(process.execPath, ['-e', script], { cwd: directory });
    expect(stdout).toBe('1,1,2,3\n');
  });
});

describe('the payloads of one call', () => {
  it('are converted in order, beyond the size of one request', async () => {
    const texts = Array.from({ length: 2_500 }, (_, index) => String(index));
    expect(await decode({}, ...texts)).toEqual(texts);
    const encoded = await engineWith().encode(schema('s'), ['ab'], OPTIONS);
    expect(encoded.ok && encoded.value.map((each) => each.ok && [...each.value])).toEqual([[97, 98]]);
  });

  it('fail together if the schema is invalid', async () => {
    const result = await engineWith().decode(schema('invalid'), payloads('a'), OPTIONS);
    expect(result).toMatchObject({ error: { code: 'INVALID_REQUEST' } });
  });

  it('fail alone if they stop the thread or are too large', async () => {
    const results = await decode({ cpuMsMax: 100, payloadBytesMax: 8 }, 'a', 'spin', 'b', 'large', '123456789', 'c');
    const tooLarge = expect.stringMatching(/size limit of 8 bytes/);
    expect(results).toEqual(['a', expect.stringMatching(/CPU time limit/), 'b', tooLarge, tooLarge, 'c']);
  });

  it('stop at most three threads', async () => {
    const results = await decode({ cpuMsMax: 50 }, ...Array<string>(100).fill('spin'));
    expect(results.filter((each) => each.includes('The input exceeds'))).toHaveLength(3);
    expect(results[99]).toMatch(/^POLICY_VIOLATION: Other payloads of the same call used up/);
  });

  it('are left to another call when the turn of this one is over', async () => {
    const results = await decode({ ...SHARED_ENGINE_LIMITS, cpuMsMax: 100 }, 'spin', 'a');
    expect(results).toEqual([
      expect.stringMatching(/^REQUEST_TIMED_OUT: .*CPU time limit/),
      expect.stringMatching(POSTPONED),
    ]);
  });

  it('are not converted beyond the limit on output', async () => {
    const results = await decode({ payloadBytesMax: 3_000, outputBytesMax: 3_000 }, 'large', 'large', 'a');
    expect(results[2]).toMatch(/limit of 3000 bytes of output/);
    expect(results[2]).toMatch(POSTPONED);
  });

  it('return about a megabyte from a shared engine', async () => {
    const results = await decode(
      { ...SHARED_ENGINE_LIMITS, decodeTurnCpuMs: Infinity },
      ...Array<string>(2_000).fill('large'),
    );
    const beforeLast = results.filter((each) => !POSTPONED.test(each)).slice(0, -1);
    expect(beforeLast.join('').length).toBeLessThan(MIB);
    expect(results.at(-1)).toMatch(POSTPONED);
  });
});
