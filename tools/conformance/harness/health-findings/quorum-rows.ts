// The findings about the controller quorum.
import { rmSync } from 'node:fs';
import { describeQuorum, directoryOf } from '../clients/controllers.ts';
import { logDirOf, recoverAndStart, setLogAside } from '../lost-quorum.ts';
import { clusterOf, idsIn, type OperatedCluster } from './operated-cluster.ts';
import type { RowGroup } from './run-rows.ts';

const LAST = 103;

async function removeVoter(operated: OperatedCluster, id: number) {
  const directoryId = directoryOf(await describeQuorum(operated.cluster, [101, 102]), id);
  await operated.call('QuorumService/RemoveVoter', { nodeId: id, directoryId });
}

/** Erases the disk of a stopped controller, and returns the values for the placeholders of `milena storage format`. */
async function eraseDisk(operated: OperatedCluster, id: number) {
  rmSync(logDirOf(operated.cluster, 'controller', id), { recursive: true });
  const { clusterId } = await describeQuorum(operated.cluster, [101, 102]);
  return { FILE: operated.configOf(id), CLUSTER_ID: clusterId };
}

/** The steps of "Give up the newer log" in the manual. */
async function giveUpLog(operated: OperatedCluster, id: number) {
  await operated.stop(id);
  setLogAside(operated.cluster, operated.roleOf(id), id);
  await operated.start(id);
}

export const quorumRows: RowGroup = {
  start: clusterOf({ controllers: 3 }),
  rows: [
    {
      code: 'CONTROLLER_BEHIND',
      produce: (cluster) => cluster.kill(LAST),
      async remedy(cluster, finding) {
        await cluster.start(...idsIn(finding));
        await cluster.follow(finding, /^quorum describe/);
      },
    },
    {
      code: 'NO_ACTIVE_CONTROLLER',
      produce: (cluster) => Promise.all([cluster.kill(102), cluster.kill(LAST)]),
      remedy: (cluster, finding) => cluster.start(...idsIn(finding)),
    },
    {
      code: 'GATEWAY_NOT_CAUGHT_UP',
      async produce(operated) {
        for (const id of [102, LAST]) await operated.kill(id);
        // Until the last controller resigns, a new gateway can catch up with it.
        await operated.untilFindings('the loss of the quorum', ([first]) => first?.code === 'NO_ACTIVE_CONTROLLER');
        await operated.kill(201);
        operated.cluster.restart('gateway', 201);
      },
      remedy: (cluster) => cluster.start(102, LAST),
    },
    {
      code: 'CONTROLLER_NOT_VOTER',
      produce: (cluster) => removeVoter(cluster, LAST),
      report: ['CONTROLLER_NOT_VOTER', 'QUORUM_TOO_SMALL < CONTROLLER_NOT_VOTER'],
      remedy: (cluster, finding) => cluster.follow(finding, /^quorum add-controller/),
    },
    {
      code: 'CONTROLLER_NOT_VOTER',
      variant: 'new-disk',
      async produce(operated) {
        await operated.kill(LAST);
        const { FILE, CLUSTER_ID } = await eraseDisk(operated, LAST);
        const format = ['storage', 'format', '--config', FILE, `--cluster-id=${CLUSTER_ID}`];
        await operated.milena([...format, '--no-initial-controllers']);
        operated.cluster.restart('controller', LAST);
      },
      report: ['CONTROLLER_NOT_VOTER', 'CONTROLLER_BEHIND < CONTROLLER_NOT_VOTER'],
      remedy: (cluster, finding) => cluster.follow(finding, /^quorum replace-controller/),
    },
    {
      code: 'QUORUM_TOO_SMALL',
      async produce(cluster) {
        await removeVoter(cluster, LAST);
        await cluster.stop(LAST);
      },
      async remedy(operated, finding) {
        const values = await eraseDisk(operated, LAST);
        await operated.follow(finding, /^storage format/, { values });
        operated.cluster.restart('controller', LAST);
        const [HOST, PORT] = operated.cluster.listener('controller', LAST, 'CONTROLLER').split(':');
        await operated.follow(finding, /^quorum add-controller/, { values: { ID: LAST, HOST, PORT } });
      },
    },
    {
      code: 'METADATA_AHEAD_OF_QUORUM',
      async produce(operated) {
        const { cluster } = operated;
        const { clusterId } = await describeQuorum(cluster, [101]);
        await operated.stop(101);
        await operated.milena(['config', 'set', 'broker', 'default', 'log.retention.ms=86400000']);
        for (const id of [102, LAST, 201]) await operated.kill(id);
        await recoverAndStart({ cluster, clusterId }, 101, '--lost-brokers', '1');
        await giveUpLog(operated, 201);
      },
      // The broker gets no metadata, so it cannot stay registered.
      tolerated: ['BROKER_FENCED', 'NO_ACTIVE_BROKER', 'BROKER_UNREACHABLE'],
      // `quorum/recover-without-newest-log` covers the other remedy, a second recovery.
      remedy: (cluster, finding) => giveUpLog(cluster, idsIn(finding)[0]!),
      endsCluster: true,
    },
  ],
};
