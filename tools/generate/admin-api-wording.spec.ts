// Comments and error messages of the admin API must show what a caller can type: `OPERATION_SET`, not `SET`.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { commentOf, loadAdminApi } from './admin-api-schema.ts';
import { root } from './load-source.ts';

/** Words that are also the short name of an enum value, but that callers type or see elsewhere. */
const OTHER_MEANINGS = new Set([
  ...['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'ALL', 'TOPIC', 'GROUP', 'CLUSTER', 'USER'], // in ACLs
  ...['UNAVAILABLE', 'CANCELLED'], // gRPC status codes
  'RETENTION_PAUSED', // a code of the health report
  ...['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL', 'ACL', 'ISR', 'JSON'],
]);

let api: Awaited<ReturnType<typeof loadAdminApi>>;
let shortNames: Set<string>;
let fieldNames: Set<string>;
beforeAll(async () => {
  api = await loadAdminApi();
  const short = api.enums.flatMap(({ values }) => values.filter(({ name, localName }) => name !== localName));
  shortNames = new Set(short.map(({ localName }) => localName).filter((name) => !OTHER_MEANINGS.has(name)));
  fieldNames = new Set(api.messages.flatMap(({ fields }) => fields.map(({ name }) => name)));
}, 60_000);

const shortNamesIn = (text: string) => (text.match(/\b[A-Z][A-Z_]+\b/g) ?? []).filter((word) => shortNames.has(word));

/** Returns the string literals in the gateway's handlers, each with the function whose first argument it is. */
function gatewayStrings() {
  const listed = execFileSync('git', ['ls-files', '-co', '--exclude-standard', 'libs/server/gateway-*.ts'], {
    cwd: root,
  });
  const strings: { path: string; text: string; callee: string | undefined }[] = [];
  for (const path of `${listed}`.split('\n').filter((each) => each !== '' && !/\.spec\.ts$|\/testing\//.test(each))) {
    const visit = (node: ts.Node) => {
      if (ts.isStringLiteralLike(node) || ts.isTemplateLiteralToken(node)) {
        const call = ts.isCallExpression(node.parent) && node.parent.arguments[0] === node ? node.parent : undefined;
        strings.push({ path, text: node.text, callee: call?.expression.getText() });
      }
      ts.forEachChild(node, visit);
    };
    visit(ts.createSourceFile(path, readFileSync(join(root, path), 'utf8'), ts.ScriptTarget.Latest, true));
  }
  expect(strings.some(({ callee }) => callee === 'invalidField')).toBe(true);
  return strings;
}

it('names enum values in full in proto comments', () => {
  const comments = api.files.flatMap(({ proto }) => proto.sourceCodeInfo!.location.map((each) => each.leadingComments));
  expect(comments.filter((comment) => shortNamesIn(comment).length > 0)).toEqual([]);
});

it('gives the default of an enum field as one of its values', () => {
  const unclear = api.messages
    .flatMap(({ fields }) => fields.filter((field) => field.fieldKind === 'enum'))
    .filter((field) => {
      const [, given] = /Default:\s+`?(\w+)/.exec(commentOf(field)) ?? [];
      return given !== undefined && !field.enum.values.some(({ name }) => name === given);
    });
  expect(unclear.map(String)).toEqual([]);
});

it('names enum values in full in error messages', () => {
  expect(gatewayStrings().filter(({ text }) => text.includes(' ') && shortNamesIn(text).length > 0)).toEqual([]);
});

it('reports only fields that exist as invalid', () => {
  const isPath = (text: string) => text.split('.').every((part) => fieldNames.has(part.replace(/\[.*/, '')));
  const named = gatewayStrings().filter(({ callee }) => callee === 'invalidField');
  expect(named.filter(({ text }) => !isPath(text))).toEqual([]);
});
