// The finding about a migration from ZooKeeper.
import { match } from 'node:assert/strict';
import { startApacheZookeeper } from '../apache-zookeeper.ts';
import { startGateway } from '../live-migration/gateway.ts';
import { CONTROLLER_IDS, Operator } from '../live-migration/operator.ts';
import { freeAddress } from '../properties.ts';
import { startZookeeperMode } from '../zookeeper-mode.ts';
import { OperatedCluster } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

let zookeeper: Awaited<ReturnType<typeof startApacheZookeeper>>['servers'][number];
let controllerAddresses: string[];

export const migrationRows: RowGroup = {
  async start(_startCluster, atEnd) {
    const ensemble = startApacheZookeeper();
    const brokers = await startZookeeperMode({ brokers: 1, startZookeeper: () => ensemble });
    atEnd(() => brokers.stop());
    zookeeper = (await ensemble).servers[0]!;
    controllerAddresses = await Promise.all(CONTROLLER_IDS.map(freeAddress));
    const controllerKeys = { 'super.users': 'User:ANONYMOUS', 'zookeeper.session.timeout.ms': '6000' };
    const operator = new Operator({ brokers, controllerAddresses, controllerKeys });
    atEnd(() => operator.quorum.stop());
    await operator.provisionQuorum();
    await operator.rollBrokers('migrating');
    await operator.expectPhase('HYBRID');
    await operator.rollBrokers('kraft');
    await operator.expectPhase('DUAL_WRITE');
    const gateway = await startGateway(brokers, controllerAddresses);
    atEnd(() => gateway.stop());
    return new OperatedCluster(brokers, gateway);
  },
  rows: [
    {
      code: 'MIGRATION_BLOCKED',
      async produce(cluster) {
        await zookeeper.kill();
        // The request times out, because the controller cannot write the topic to ZooKeeper.
        await cluster.createTopic('during-outage', [[1]]).catch(() => {});
      },
      async remedy(cluster, finding) {
        const edit = (args: string[]) => [...args, '--bootstrap-controller', controllerAddresses.join()];
        match(await cluster.follow(finding, /^migrate status/, { edit }), /ZooKeeper/);
        zookeeper.start();
      },
      endsCluster: true,
    },
  ],
};
