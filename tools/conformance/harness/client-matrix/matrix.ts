// Collects the outcome of every behaviour for every client, and renders the matrix page.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { expect } from '../process.ts';
import { behaviours } from './behaviours.ts';
import { clients } from './clients.ts';
import { Missing } from './conversation.ts';

const page = join(root, 'docs', 'get-started', 'clients.md');
const marks = [
  '<!-- matrix: written by case `clients/client-matrix` with REWRITE=1 -->\n\n',
  '\n<!-- end of the matrix -->',
];
const names = Object.values(behaviours).flatMap((group) => Object.keys(group));

/** Collects outcomes. Failures are recorded instead of thrown, so that one run reports all of them. */
export function startMatrix() {
  const outcomes = new Map(clients.map(({ name }) => [name, new Map()]));
  const failures = [];
  return {
    failures,
    outcomes,
    async try(client, name: string, perform) {
      try {
        outcomes.get(client.name)?.set(name, { detail: await perform() });
      } catch (error) {
        const reason = error instanceof Missing ? error.message : undefined;
        outcomes.get(client.name)?.set(name, { missing: reason ?? 'it fails' });
        if (reason === undefined) failures.push(`${client.name}, ${name}: ${error.message}\n${client.output()}`);
      }
    },
  };
}

const cell = ({ detail, missing }) => (missing === undefined ? detail || 'yes' : 'no');

function tableOf(outcomes) {
  const rows = clients.map(({ name, shown, version }) => {
    const cells = names.map((behaviour) => cell(outcomes.get(name).get(behaviour)));
    return `| ${[shown, version, ...cells].join(' | ')} |`;
  });
  const reasons = new Map();
  for (const { name, shown } of clients)
    for (const [behaviour, { missing }] of outcomes.get(name))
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
export function comparePage(outcomes) {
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
