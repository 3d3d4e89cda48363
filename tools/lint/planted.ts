// Proves that the lint rules still work: each planted text must be reported by its rule once for every marked line.
// Part of `npm run check`.
import { join } from 'node:path';
import { ESLint } from 'eslint';

const root = join(import.meta.dirname, '..', '..');
const planted = [
  {
    rule: 'house/unchecked-result',
    // The text stands in for this file, which gives it types and a layer.
    path: 'libs/foundation/platform/src/bounded-queue.ts',
    text: `
      import type { Result } from '@milena/model';
      declare const queue: { offer(item: number): boolean; tryAgain(): void; size(): number };
      declare const log: { append(): Result<number>; appendLater(): Promise<Result<number>> };
      export async function plant(items: number[]): Promise<void> {
        queue.offer(1); // rejected
        void queue.offer(2); // rejected
        items.forEach((item) => queue.offer(item)); // rejected
        log.append(); // rejected
        await log.appendLater(); // rejected
        void log.appendLater(); // rejected
        queue.tryAgain();
        queue.size();
        if (!queue.offer(3) || !log.append().ok) return;
        items.every((item) => queue.offer(item));
      }`,
  },
  {
    rule: 'house/required-callbacks',
    path: 'libs/foundation/platform/src/bounded-queue.ts',
    text: `
      import type { Logger } from './logger';
      type Audit = (event: string) => void;
      export interface PlantedOptions {
        admit?(): void; // rejected
        readonly onClosed?: () => void; // rejected
        readonly audit?: Audit | undefined; // rejected
        readonly logger?: Logger; // rejected
        readonly onOpened: (() => void) | undefined;
        readonly names?: readonly string[];
        readonly limits?: { readonly bytesMax: number };
      }
      export class Planted {
        readonly onDone?: () => void; // rejected
      }`,
  },
  {
    rule: 'house/unused-generator',
    path: 'libs/foundation/platform/src/bounded-queue.ts',
    text: `
      import { runAtOnce, type Steps } from '@milena/model';
      declare const replay: { add(): Steps; start(): Steps | undefined };
      export function* plant(): Steps {
        replay.add(); // rejected
        void replay.start(); // rejected
        runAtOnce(replay.add());
        yield* replay.add();
      }`,
  },
  {
    rule: 'no-restricted-syntax',
    path: 'libs/foundation/platform/src/bounded-queue.ts',
    text: `
      declare const pair: [number, number];
      export const [first, second] = [1, 2]; // rejected
      export const packed = { ...{ first, second } }; // rejected
      export const [head, tail] = pair;
      export const [leading] = [...pair, 3];
      export const conditional = { ...(first > 0 ? { first } : {}) };`,
  },
  {
    rule: '@nx/enforce-module-boundaries',
    // The import of group-coordinator makes no cycle, so only the tags can reject it.
    path: 'libs/server/share-coordinator/src/broker-shares.ts',
    text: `
      import '@milena/replica-manager';
      import '@milena/coordinator-runtime';
      import '@milena/group-coordinator'; // rejected
      import '@milena/kafka-apis'; // rejected`,
  },
];

let missed = 0;
const eslint = new ESLint({ cwd: root });
for (const { rule, path, text } of planted) {
  const expected = text.split('\n').flatMap((line, index) => (line.endsWith('// rejected') ? [index + 1] : []));
  const messages = (await eslint.lintText(text, { filePath: join(root, path) })).flatMap((file) => file.messages);
  const found = messages.filter(({ ruleId }) => ruleId === rule).map(({ line }) => line);
  if (found.join() === expected.join()) continue;
  missed += 1;
  console.error(`${rule}: planted in lines ${expected.join(', ')}, reported in ${found.join(', ') || 'none'}`);
}
process.exit(missed === 0 ? 0 : 1);
