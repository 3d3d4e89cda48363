import { md5 } from './md5';
import { schemaGuid, withGuid } from './schema-guid';

const content = (text: string) => ({ type: 'AVRO', text, references: [] }) as const;
const RULE = { name: 'r', kind: 'TRANSFORM', mode: 'WRITE', type: 'T', params: { b: '1', a: '2' }, disabled: true };

it.each([
  ['ef524ea1-b91e-7317-3d93-8ade36c1db32', content('"int"'), undefined],
  [
    'a5d3383c-e513-060d-d860-991945ae44e2',
    { ...content('é😀'), references: [{ name: 'n', subject: 's', version: 258 }] },
    undefined,
  ],
  ['925a37b4-7394-334c-c6cb-fcdeebbd24bb', content('x'), { metadata: {} }],
  [
    '70d1b987-33b8-7ea8-e235-ae8947d0197e',
    content('x'),
    { metadata: { properties: { b: '1', 9: '2', 10: '3' }, tags: { f: ['Z', 'A'] }, sensitive: ['b'] } },
  ],
  ['d4ffef9b-0f94-5eea-3d67-eb2bd43b0f7d', content('x'), { ruleSet: { domainRules: [RULE] } }],
])("derives the GUID %s, as Confluent's client 8.3.1 does", (guid, schema, extra) => {
  expect(schemaGuid(schema, extra)).toBe(guid);
  expect(withGuid(schema, extra, guid)).toBe(extra);
  expect(schemaGuid(content('other'), withGuid(content('other'), extra, guid))).toBe(guid);
});

it.each([
  [0, 'd41d8cd98f00b204e9800998ecf8427e'],
  [55, '19c593c39309be2093f7c63ab3ac6edf'],
  [56, 'da09e1aee38896e0d45f7a6fbd5e1bd4'],
  [64, 'e1d830d3f16c5ddb63e8fc86d3178f3e'],
  [1000, '539c7ed90eccc13f51f342689f496e91'],
])('computes the MD5 of %i bytes', (length, expected) => {
  expect(md5([Buffer.alloc(length, 0xfe)]).toString('hex')).toBe(expected);
});
