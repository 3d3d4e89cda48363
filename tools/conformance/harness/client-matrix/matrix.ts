// Collects the outcome of every behaviour for every client, and renders the matrix page.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { expect } from '../process.ts';
import { behaviours } from './behaviours.ts';
import { clients } from './clients.ts';
import { Missing, type RunningClient } from './conversation.ts';

const page = join(root, 'docs', 'get-started', 'clients.md');
const marks = [
  '<!-- matrix: written by case `clients/client-matrix` with REWRITE=1 -->\n\n',
  '\n<!-- end of the matrix -->',
] as const;
const names = Object.values(behaviours).flatMap((group) => Object.keys(group));

/** The text of a cell, or the reason why the client lacks the behaviour. */
interface Outcome {
  detail?: string;
  missing?: string;
}

/** The outcomes by client and behaviour. */
type Outcomes = ReadonlyMap<string, ReadonlyMap<string, Outcome>>;

export type Matrix = ReturnType<typeof startMatrix>;

/** Collects outcomes. Failures are recorded instead of thrown, so that one run reports all of them. */
export function startMatrix() {
  const outcomes = new Map(clients.map(({ name }) => [name, new Map<string, Outcome>()]));
  const failures: string[] = [];
  return {
    failures,
    outcomes,
    async try(client: RunningClient, name: string, perform: () => Promise<string>) {
      try {
        outcomes.get(client.name)?.set(name, { detail: await perform() });
      } catch (error) {
        const reason = error instanceof Missing ? error.message : undefined;
        outcomes.get(client.name)?.set(name, { missing: reason ?? 'it fails' });
        if (reason === undefined)
          failures.push(
            `${client.name}, ${name}: ${error instanceof Error ? error.message : error}\n${client.output()}`,
          );
      }
    },
  };
}

const cell = ({ detail, missing }: Outcome) => (missing === undefined ? detail || 'yes' : 'no');

function tableOf(outcomes: Outcomes) {
  const rows = clients.map(({ name, shown, version }) => {
    const cells = names.map((behaviour) => cell(outcomes.get(name)!.get(behaviour)!));
    return `| ${[shown, version, ...cells].join(' | ')} |`;
  });
  const reasons = new Map<string, string[]>();
  for (const { name, shown } of clients)
    for (const [behaviour, { missing }] of outcomes.get(name)!)
      if (missing !== undefined) {
        const reason = `${behaviour}: ${missing}`;
        reasons.set(reason, [...(reasons.get(reason) ?? []), shown]);
      }
  const head = ['client', 'version', ...names];
  const lines = [`| ${head.join(' | ')} |`, `| ${head.map(() => '---').join(' | ')} |`, ...rows, ''];
  lines.push('Each "no" is a limitation of the client, not of Milena:', '');
  for (const [reason, whose] of reasons) lines.push(`- ${reason} (${whose.join(', ')})`);
  return `${lines.join('\n')}\n`;
}

/** Checks that the page matches the outcomes. With REWRITE=1, updates the page instead. */
export function comparePage(outcomes: Outcomes) {
  const text = readFileSync(page, 'utf8');
  const start = text.indexOf(marks[0]) + marks[0].length;
  const end = text.indexOf(marks[1]);
  expect(start >= marks[0].length && end >= start, `${page} has no place for the matrix`);
  const table = tableOf(outcomes);
  if (process.env.REWRITE === '1') return writeFileSync(page, `${text.slice(0, start)}${table}${text.slice(end)}`);
  expect(
    text.slice(start, end) === table,
    `docs/get-started/clients.md is out of date (REWRITE=1 writes it); seen was\n${table}`,
  );
}
