import fc from 'fast-check';
import type { RegistryResult } from '../registry-error';
import { decideDeletion } from './decide-deletion';
import { decideRegistration } from './decide-registration';
import type { Decision } from './decision';
import { SchemaState } from './schema-state';
import { decideConfig, decideMode } from './subject-settings';

type Line = readonly [key: string, value: string | null];

/** A schemas topic, and the state of an instance that has followed it from its beginning. */
class Topic {
  lines: Line[] = [];
  state = new SchemaState();

  /** Returns why the record was skipped, if it was. */
  append(key: string, value: object | string | null) {
    const text = typeof value === 'object' && value !== null ? JSON.stringify(value) : value;
    this.lines.push([key, text]);
    return this.state.apply(Buffer.from(key), text === null ? null : Buffer.from(text))?.reason;
  }

  commit<T>(decided: RegistryResult<Decision<T>>): T | undefined {
    if (!decided.ok) return undefined;
    const { records, result } = decided.value;
    for (const { key, value } of records.length === 0 ? [] : this.state.encode(records))
      expect(this.append(key.toString(), value?.toString() ?? null)).toBeUndefined();
    return result;
  }

  register(subject: string, text: string, id?: number, version?: number) {
    const content = { type: 'AVRO', text, references: [] } as const;
    const equalSchemas = this.state.similarTo(text);
    const registration = { subject, content, equalSchemas, id, version };
    const origin = { guid: undefined, text };
    return this.commit(decideRegistration(this.state, { ...registration, metadata: undefined, origin }));
  }

  delete(subject: string, permanent: boolean, version?: number) {
    return this.commit(decideDeletion(this.state, { subject, version, permanent, isVisible: () => true }));
  }

  /** Retains the last record of each key, drops the tombstones, and starts a new instance. */
  compactAndRestart(): void {
    const retained = this.lines.filter(
      ([key, value], at) => value !== null && this.lines.findLastIndex(([other]) => other === key) === at,
    );
    this.lines = [];
    this.state = new SchemaState();
    for (const [key, value] of retained) this.append(key, value);
  }

  versions(): string[] {
    return [...this.state.subjects.values()]
      .flat()
      .map(
        ({ subject, version, schema, deleted }) =>
          `${subject}/${version} ${schema.id}=${schema.text}${deleted ? ' deleted' : ''}`,
      )
      .sort();
  }
}

const key = (subject: string, version: number) =>
  `{"keytype":"SCHEMA","subject":"${subject}","version":${version},"magic":1}`;
const karapaceKey = (subject: string, version: number) =>
  `{"subject":"${subject}","version":${version},"magic":1,"keytype":"SCHEMA"}`;

describe('the records of the schemas topic', () => {
  it("are written with Confluent's bytes", () => {
    const topic = new Topic();
    topic.register('a', '"int"');
    topic.commit(decideConfig(topic.state, null, { level: 'FULL' }));
    topic.commit(decideMode(topic.state, { subject: 'é😀', mode: 'IMPORT', force: false }));
    topic.delete('a', false);
    topic.delete('a', true);
    expect(topic.lines).toEqual([
      [key('a', 1), '{"subject":"a","version":1,"id":1,"schema":"\\"int\\"","deleted":false}'],
      ['{"keytype":"CONFIG","subject":null,"magic":0}', '{"compatibilityLevel":"FULL"}'],
      ['{"keytype":"MODE","subject":"é\\uD83D\\uDE00","magic":0}', '{"mode":"IMPORT"}'],
      ['{"keytype":"DELETE_SUBJECT","subject":"a","magic":0}', '{"subject":"a","version":1}'],
      ['{"keytype":"NOOP","subject":"milena-deleted-id-1","magic":0}', expect.stringMatching(/^{"id":1,"fingerprint"/)],
      [key('a', 1), null],
    ]);
  });

  it('keep their unknown fields when they are rewritten', () => {
    const topic = new Topic();
    const fields = '"guid":"g","metadata":{"tags":{"x":["PII"]}},"__proto__":1';
    topic.append(key('a', 1), `{"id":7,"schemaType":"JSON","schema":"{}",${fields}}`);
    topic.append('{"keytype":"CONFIG","subject":"b","magic":0}', { compatibilityLevel: 'NONE', alias: 'c' });
    topic.delete('a', false, 1);
    topic.commit(decideConfig(topic.state, 'b', { level: 'FULL' }));
    expect(topic.lines.slice(2).map(([, value]) => value)).toEqual([
      `{"subject":"a","version":1,"id":7,"schemaType":"JSON",${fields},"schema":"{}","deleted":true}`,
      '{"alias":"c","compatibilityLevel":"FULL"}',
    ]);
  });

  it.each([
    ['not JSON', '{}', 'malformed'],
    [key('a', 0), '{"id":1,"schema":"x"}', 'malformed'],
    [key('a', 1), '{"id":2147483648,"schema":"x"}', 'malformed'],
    [key('a', 1), '[]', 'malformed'],
    [key(':.other:a', 1), '{"id":1,"schema":"x"}', 'unsupported'],
    ['{"keytype":"ASSOC","magic":0}', '{}', 'unsupported'],
    ['{"keytype":"NOOP","magic":0}', null, undefined],
  ])('have no effect with key %s and value %s', (keyText, value, reason) => {
    const topic = new Topic();
    expect(topic.append(keyText, value)).toBe(reason);
    expect(topic.versions()).toEqual([]);
  });

  it('never throw, whatever their fields hold', () => {
    const field = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constantFrom(1, 'a', 'AVRO'));
    const keytype = fc.constantFrom('SCHEMA', 'CONFIG', 'MODE', 'DELETE_SUBJECT', 'CLEAR_SUBJECT', 'NOOP');
    const value = { id: field, schema: field, version: field, references: field, schemaType: field, mode: field };
    const record = fc.tuple(
      fc.record({ keytype, subject: field, version: field }),
      fc.record(value, { requiredKeys: [] }),
    );
    fc.assert(
      fc.property(fc.array(record), (records) => {
        const topic = new Topic();
        for (const [keyFields, valueFields] of records) topic.append(JSON.stringify(keyFields), valueFields);
        expect(topic.register('new', '"int"')?.isNew).toBe(true);
      }),
    );
  });
});

describe("a state with another registry's records", () => {
  it("takes Karapace's empty value as a tombstone, and its rewritten layout as the same schema", () => {
    const topic = new Topic();
    topic.append(key('a', 1), { id: 1, schema: '{"type":"array","items":"int"}' });
    expect(topic.append(key('b', 1), { id: 1, schema: '{"items": "int", "type": "array"}' })).toBeUndefined();
    topic.append(key('a', 1), '');
    expect(topic.versions()).toEqual(['b/1 1={"type":"array","items":"int"}']);
  });

  it('does not let a deleted schema come back under a key with other bytes', () => {
    const topic = new Topic();
    topic.append(karapaceKey('a', 1), { id: 1, schema: '"int"' });
    topic.delete('a', false, 1);
    topic.delete('a', true, 1);
    topic.compactAndRestart();
    expect(topic.versions()).toEqual([]);
  });

  it('does not issue the id of a record that it skipped', () => {
    const topic = new Topic();
    expect(topic.append(key('a', 1), { id: 9, schemaType: 'THRIFT', schema: 'x' })).toBe('unsupported');
    expect(topic.register('b', '"int"')?.id).toBe(10);
  });

  it('leaves an id to its first schema, also when that is rewritten and compacted', () => {
    const topic = new Topic();
    topic.register('a', '"int"');
    expect(topic.append(karapaceKey('b', 1), { id: 1, schema: '"long"' })).toBe('conflict');
    topic.register('c', '"null"');
    expect(topic.lines.filter(([, value]) => value === null)).toEqual([]);
    topic.delete('a', false, 1);
    topic.compactAndRestart();
    expect(topic.versions()).toEqual(['a/1 1="int" deleted', 'c/1 2="null"']);
  });

  it('restores a version that was overwritten with another text under its id', () => {
    const topic = new Topic();
    topic.register('a', '"int"');
    expect(topic.append(key('a', 1), { id: 1, schema: '"long"' })).toBe('conflict');
    topic.register('b', '"null"');
    topic.compactAndRestart();
    expect(topic.versions()).toEqual(['a/1 1="int"', 'b/1 2="null"']);
  });

  it('reserves an id that was deleted without a reservation', () => {
    const topic = new Topic();
    topic.append(key('a', 1), { id: 5, schema: '"int"' });
    topic.append(key('a', 1), null);
    topic.commit(decideConfig(topic.state, null, { level: 'NONE' }));
    topic.compactAndRestart();
    expect(topic.register('a', '"long"')?.id).toBe(6);
  });

  it('does not let the versions that CLEAR_SUBJECT removed come back', () => {
    const topic = new Topic();
    topic.register('a', '"int"');
    topic.delete('a', false);
    topic.append('{"keytype":"CLEAR_SUBJECT","subject":"a","magic":0}', { subject: 'a' });
    topic.append(key('a', 2), { id: 1, schema: '"long"' });
    topic.delete('a', false);
    topic.compactAndRestart();
    expect(topic.versions()).toEqual(['a/2 1="long" deleted']);
  });
});

describe('decisions', () => {
  it('never give an id to two schemas, and give the same state after compaction', () => {
    const subject = fc.constantFrom('a', 'b');
    const text = fc.constantFrom('"int"', '"long"', '"null"', '"bytes"');
    const small = fc.integer({ min: 1, max: 4 });
    const version = fc.option(small, { nil: undefined, freq: 2 });
    const step = fc.oneof(
      fc.record({ kind: fc.constant('register' as const), subject, text }),
      fc.record({ kind: fc.constant('import' as const), subject, text, id: small, version }),
      fc.record({ kind: fc.constant('delete' as const), subject, version, permanent: fc.boolean() }),
      fc.record({ kind: fc.constant('compact' as const) }),
    );
    fc.assert(
      fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
        const topic = new Topic();
        const issued = new Map<number, string>();
        for (const each of steps) {
          if (each.kind === 'compact') {
            const before = topic.versions();
            topic.compactAndRestart();
            expect(topic.versions()).toEqual(before);
          } else if (each.kind === 'delete') {
            topic.delete(each.subject, false, each.version);
            if (each.permanent) topic.delete(each.subject, true, each.version);
          } else {
            const isImport = each.kind === 'import';
            topic.commit(decideMode(topic.state, { subject: null, mode: isImport ? 'IMPORT' : null, force: true }));
            const registered = isImport
              ? topic.register(each.subject, each.text, each.id, each.version)
              : topic.register(each.subject, each.text)!;
            if (registered === undefined && isImport) continue;
            expect(issued.get(registered!.id) ?? each.text).toBe(each.text);
            issued.set(registered!.id, each.text);
          }
        }
      }),
    );
  });

  it('delete a subject with many versions in batches of a bounded size', () => {
    const topic = new Topic();
    for (let version = 1; version <= 1500; version++)
      topic.append(key('a', version), { id: version, schema: `"T${version}"`, deleted: true });
    expect(topic.delete('a', true)?.isComplete).toBe(false);
    expect(topic.lines.slice(1500).flat().join('').length).toBeLessThan(500_000);
    expect(topic.delete('a', true)?.isComplete).toBe(true);
    expect(topic.versions()).toEqual([]);
  });
});
