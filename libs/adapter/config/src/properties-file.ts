import type { ConfigEntry } from '@milena/config-schema';
import { escapeKey, escapeValue } from 'properties-file/escape';
import { Properties, PropertiesNodeType } from 'properties-file/parser';

/**
 * Parses a Java properties file into entries with their file name and line number. `name` is the file name for error
 * messages.
 */
export function readProperties(name: string, content: string): readonly ConfigEntry[] {
  const entries: ConfigEntry[] = [];
  for (const node of new Properties(content).nodes) {
    if (node.type !== PropertiesNodeType.PROPERTY) continue;
    const origin = { source: 'file', place: `${name}:${node.startingLineNumber}` } as const;
    entries.push({ key: node.key, text: node.value, origin });
  }
  return entries;
}

/** Serializes the entries as a Java properties file, in the given order. */
export function propertiesText(texts: Readonly<Record<string, string>>): string {
  // A separator inside a value needs no escape, and the file is easier to read without one.
  const value = (text: string): string => escapeValue(text).replace(/\\([:=])/g, '$1');
  const lines = Object.entries(texts).map(([key, text]) => `${escapeKey(key)}=${value(text)}`);
  return `${lines.join('\n')}\n`;
}
