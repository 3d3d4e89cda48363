import { replaceFile } from '@milena/log-store';
import { createMemoryDisk } from '@milena/platform/testing';
import { readKafkaNodes } from './kafka-node';
import { requireSameConfigs } from './make-plan';

it('does not ignore a setting that is added after the adoption has begun', async () => {
  const disk = createMemoryDisk();
  disk.makeDirectory('/plan');
  const text = 'process.roles=controller\nnode.id=1\nlog.dirs=/a\nlisteners=CONTROLLER://one:9093\n';
  for (const path of ['/kafka', '/plan/node-1.properties']) await replaceFile(disk, path, text);
  const options = { plan: '/plan', config: ['/kafka'], controllerDir: [], undo: false, execute: true };
  const repeat = (...set: string[]) =>
    requireSameConfigs(disk, readKafkaNodes(disk, ['/kafka']), { ...options, set }, 4);
  expect(() => repeat()).not.toThrow();
  expect(() => repeat('log.retention.ms=-1')).toThrow('not written to /plan/node-1.properties');
});
