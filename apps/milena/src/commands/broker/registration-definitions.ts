import { adminCommand, commandGroup, nodeId } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { addListOptions, type ListOptions } from '../list-options';
import type { UnregisterOptions } from './unregister-broker';

/** `milena broker replicas` and `milena broker unregister`. */
export function addRegistrationCommands(program: Command): void {
  const broker = commandGroup(program, 'broker');
  const replicas = adminCommand(broker, {
    name: 'replicas',
    description: "List the replicas on a broker's disks, with their offsets and sizes",
    methods: ['BrokerService/ListReplicaLogs'],
    examples: [['List the replicas of broker 1', 'milena broker replicas 1']],
  }).argument('<broker>', 'Broker id', nodeId);
  addListOptions(replicas, 'topic, partition, size_bytes, is_leader').action(async (id: number, options: ListOptions) =>
    (await import('./list-replicas.js')).listReplicas(id, options),
  );
  adminCommand(broker, {
    name: 'unregister',
    description: 'Remove the registration of a broker that is gone for good; its replicas are not moved',
    methods: ['BrokerService/UnregisterBroker'],
    examples: [['Remove a stopped broker that has no replicas', 'milena broker unregister 4']],
  })
    .argument('<broker>', 'Broker id', nodeId)
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (id: number, options: UnregisterOptions) =>
      (await import('./unregister-broker.js')).unregisterBroker(id, options),
    );
}
