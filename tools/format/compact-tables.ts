// Prettier plugin: a Markdown table whose padded columns would be wider than a line is written without padding.
import type { Printer } from 'prettier';
import { parsers, printers } from 'prettier/plugins/markdown';

/** Prettier does so itself where prose is never wrapped; here only tables are printed that way. */
const print: Printer<{ type: string }>['print'] = (path, options, printChild, args) =>
  printers.mdast.print(
    path,
    path.node.type === 'table' ? { ...options, proseWrap: 'never' } : options,
    printChild,
    args,
  );

const withCompactTables = { mdast: { ...printers.mdast, print } };

// A printer is taken from the plugin that brings the parser.
export { parsers, withCompactTables as printers };
