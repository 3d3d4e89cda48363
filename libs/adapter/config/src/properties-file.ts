import { readFileSync } from 'node:fs';
import type { ConfigEntry } from '@milena/config-schema';
import { decodeText, InvalidText } from '@milena/model/text';
import { escapeKey, escapeValue } from 'properties-file/escape';
import { Properties, PropertiesNodeType } from 'properties-file/parser';

/** A `\u` that four hexadecimal digits do not follow, in a line that is no comment. */
const MALFORMED_ESCAPE = /^(?![ \t\f]*[#!])(?:[^\\]|\\[^u]|\\u[\da-fA-F]{4})*\\u(?![\da-fA-F]{4})/;
/** A Windows path whose backslashes would be read as escapes: `C:\kafka\temp` as `C:kafka`, a tab and `emp`. */
const UNESCAPED_PATH = /^[A-Za-z]\\?:\\[^\\:=#! ]/;
const BACKSLASH_PROBLEM = 'a backslash begins an escape sequence; write \\\\ for a backslash, or / in a path';

/** Reads a Java properties file. Throws InvalidText, or the error of the file system. */
export function readPropertiesFile(path: string): readonly ConfigEntry[] {
  return readProperties(path, decodeText(readFileSync(path), path));
}

/**
 * Parses a Java properties file into entries with their file name and line number. `name` is the file name for error
 * messages. Throws InvalidText.
 */
export function readProperties(name: string, content: string): readonly ConfigEntry[] {
  const entries: ConfigEntry[] = [];
  for (const node of parse(name, content).nodes) {
    if (node.type !== PropertiesNodeType.PROPERTY) continue;
    if (UNESCAPED_PATH.test(node.escapedValue)) throw new InvalidText(name, node.startingLineNumber, BACKSLASH_PROBLEM);
    const origin = { source: 'file', place: `${name}:${node.startingLineNumber}` } as const;
    entries.push({ key: node.key, text: node.value, origin });
  }
  return entries;
}

function parse(name: string, content: string): Properties {
  try {
    return new Properties(content);
  } catch {
    // The parser's only error has no line, and quotes a part of the value, which may be a password.
    const index = content.split(/\r\n?|\n/).findIndex((line) => MALFORMED_ESCAPE.test(line));
    throw new InvalidText(name, Math.max(index, 0) + 1, BACKSLASH_PROBLEM);
  }
}

/** Serializes the entries as a Java properties file, in the given order. */
export function propertiesText(texts: Readonly<Record<string, string>>): string {
  // A separator inside a value needs no escape, and the file is easier to read without one.
  const value = (text: string): string => escapeValue(text).replace(/\\([:=])/g, '$1');
  const lines = Object.entries(texts).map(([key, text]) => `${escapeKey(key)}=${value(text)}`);
  return `${lines.join('\n')}\n`;
}
