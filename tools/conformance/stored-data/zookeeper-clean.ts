import type { Note } from '../harness/case-context.ts';
import { checkArchives } from '../harness/stored-data/check-archives.ts';

export const title =
  'each archived cluster in ZooKeeper mode that was shut down cleanly starts, has all its data, and writes more';
export const needs = ['kcat', 'rawClient'];
export const tier = 'core';
export const timeoutMs = 900_000;

export const run = (note: Note) => checkArchives(note, 'zookeeper', 'clean');
