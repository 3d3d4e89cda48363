import type { QuorumDescription } from '../harness/clients/controllers.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { expect } from '../harness/process.ts';
import { productionCommands, rehearse } from '../harness/rehearsal.ts';

export const title =
  "the manual's quorum recovery runs as written on a secured cluster of nodes that are both broker and controller";
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['docs/operate/disaster-recovery.md'];

const SECOND_RECOVERY = '== second recovery';

const CLUSTER_FILE = `hosts:
  - { name: 127.0.24.1, roles: [controller], controllerId: 1 }
  - { name: 127.0.24.2, roles: [controller], controllerId: 2 }
  - { name: 127.0.24.3, roles: [controller], controllerId: 3 }
  - { name: 127.0.24.4, roles: [gateway, zookeeper] }
`;

/**
 * Deploys the cluster and writes a record. Each controller also gets the broker role, because that is the hard case: the
 * recovery then stops the brokers too.
 */
function deployment() {
  const step = (text: string) => productionCommands().find((block) => block.includes(text));
  return `
    ${step('tar -xzf')}
    ${step('cluster init')}
    for id in 1 2 3; do
      host=127.0.24.$id node=cluster/hosts/127.0.24.$id/controller-quorum
      sed -i -E "s/^process.roles=.*/&,broker/; s#^(advertised.)?listeners=.*#&,CLIENTS://$host:9092,INTERNAL://$host:9094#" "$node/server.properties"
      mv "$(milena certificate cluster/operator "node-$id" --host "$host" --role broker --role controller)" "$node/node.pem"
    done
    service_command() { echo milena server; }
    ${step('install.sh')}
    ready() { retry curl --silent --fail --cacert cluster/operator/ca.crt "https://127.0.24.$1:\${2:-9404}/readyz"; }
    start() { ssh "127.0.24.$1" start_service controller-quorum; ready "$1"; }
    stop() { ssh "127.0.24.$2" stop_service "$1" controller-quorum; }
    for id in 1 2 3; do ready $id; done
    export MILENA_BOOTSTRAP_SERVER=127.0.24.1:9092,127.0.24.2:9092,127.0.24.3:9092
    retry milena topic create orders --partitions 3
    echo "first record" | milena produce orders`;
}

/** Kills the three nodes with both roles, and recovers on node 1. The gateway and the shim keep running. */
function recovery() {
  const blocks = codeBlocks('operate/disaster-recovery.md', 'sh');
  const step = (text: string) => blocks.find((block) => block.includes(text));
  return `
    for id in 1 2 3; do stop KILL $id; done
    . cluster/hosts/127.0.24.1/controller-quorum/storage.env
    ln -s machines/127.0.24.1/etc/milena/controller-quorum/server.properties .
    for id in 2 3; do
      HOST=127.0.24.$id DATA=var/lib/milena/controller
      ${step('ssh ')}
    done
    ${step('quorum recover')}
    ${step('--yes-i-accept-data-loss')}
    CONTROLLER=127.0.24.1:9093
    for id in 1 2 3; do start $id; done
    ${step('quorum describe')}
    for id in 2 3; do
      milena quorum add-controller "$id" --bootstrap-controller "$CONTROLLER" --command-config cluster/operator/operator.properties
    done
    ready 4
    ready 4 9405
    echo "after the recovery" | milena produce orders
    milena consume orders -e
    milena quorum describe -o json`;
}

/** Loses nodes 2 and 3 with their disks. Node 1 has the only copy of the records, and must lead without an operator. */
function recoveryOfLastNode() {
  return `
    until [ "$(milena topic describe orders | grep -cE '[0-9],[0-9],[0-9] +[0-9],[0-9],[0-9]')" = 3 ]; do sleep 1; done
    stop KILL 2 & stop KILL 3
    sleep 6 # If node 1 is the active controller, it resigns meanwhile.
    stop TERM 1
    milena quorum recover --config server.properties --lost-brokers 2,3 --yes-i-accept-data-loss "$CLUSTER_ID"
    start 1
    milena consume orders -e`;
}

export async function run() {
  const script = [deployment(), recovery(), `echo '${SECOND_RECOVERY}'`, recoveryOfLastNode()].join('\n');
  const { output } = await rehearse({ clusterFile: CLUSTER_FILE, script, timeoutMs: 280_000 });
  const [first = '', second = ''] = output.split(SECOND_RECOVERY);
  for (const part of [first, second]) {
    const afterwards = part.slice(part.lastIndexOf('onlyVoter'));
    for (const record of ['first record', 'after the recovery'])
      expect(afterwards.includes(record), `"${record}" was not read after the recovery:\n${afterwards}`);
  }
  const { voters }: QuorumDescription = JSON.parse(`${first.trim().split('\n').at(-1)}`);
  expect(voters.length === 3, `the quorum has ${voters.length} voters`);
}
