// Checks a partition directory with Apache Kafka's kafka-dump-log.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '../process.ts';
import { dumpLog } from './kafka-tools.ts';

/** Dumps every segment and index of a partition directory, with the tool's own sanity checks. */
export async function checkPartitionDirectory(directory: string) {
  const names = readdirSync(directory);
  const pick = (ending: string) => names.filter((name) => name.endsWith(ending)).map((name) => join(directory, name));
  const logs = await dumpLog(pick('.log'), '--deep-iteration');
  expect(
    !/invalid|error|exception|mismatch/i.test(logs.replaceAll('isvalid: true', '')),
    `dump-log complains:\n${logs.slice(0, 2000)}`,
  );
  const count = (logs.match(/\| offset: \d+/g) ?? []).length;
  for (const file of [...pick('.index'), ...pick('.timeindex')]) {
    if (statSync(file).size === 0) continue; // the segment is too short for an index entry
    const indexes = await dumpLog([file], '--deep-iteration');
    expect(
      !/mismatch|could not|error|exception|out of order|corrupt/i.test(indexes),
      `dump-log complains of ${file}:\n${indexes.slice(0, 2000)}`,
    );
    expect(/offset: \d+/.test(indexes), `no entry in ${file}`);
  }
  return { count, segments: pick('.log').length };
}
