import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const SOURCE = join(__dirname, '..');
const FILES = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' }).filter((path) =>
  /(?<!\.spec)\.tsx?$/.test(path),
);
const filesWith = (pattern: RegExp) =>
  FILES.filter((path) => pattern.test(readFileSync(join(SOURCE, path), 'utf8'))).sort();

// A file that is new in one of these lists must change nothing. A change belongs in an `ActionForm`.
describe('every change is sent by useSendOnce, because', () => {
  it('other mutations are previews and checks', () => {
    expect(filesWith(/\buseMutation\(/)).toEqual([
      'api/use-send-once.ts',
      'pages/groups/offset-forms.tsx',
      'pages/overview/discard-corrupt.tsx',
      'pages/schemas/schema-editor.tsx',
    ]);
  });

  it('other calls only read', () => {
    expect(filesWith(/\b(callUnaryMethod|createClient|await fetch)\(/)).toEqual([
      'charts/throughput-charts.tsx',
      'help/manual-page.tsx',
      'history/use-metadata-records.ts',
      'pages/groups/reset-preview.tsx',
      'pages/overview/discard-corrupt.tsx',
      'pages/schemas/schema-editor.tsx',
      'pages/topics/records/read-records.ts',
      'session/session-requests.ts',
      'shell/transport.ts',
      'ui/action.tsx',
    ]);
  });

  it('other forms only search', () => {
    expect(filesWith(/<form\b/i)).toEqual([
      'cluster/open-by-id.tsx',
      'pages/security/explain-access.tsx',
      'pages/transactions/hanging-transactions.tsx',
      'ui/send-once-form.tsx',
    ]);
  });
});
