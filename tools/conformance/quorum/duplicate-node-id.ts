import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import {
  describeQuorum,
  directoryOf,
  startJoiner,
  untilQuorum,
  type QuorumDescription,
} from '../harness/clients/controllers.ts';
import { expect, until } from '../harness/process.ts';

export const title = "an empty controller with a voter's node.id replaces that voter only when it is dead";
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

/** The harness's name for the second process with a voter's node.id. */
const DUPLICATE = 999;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 3, brokers: 1, readyWithinMs: 120_000 });
  const ids = cluster.ids('controller');
  try {
    const before = await describeQuorum(cluster, ids);
    const id = ids.find((each) => each !== before.leaderId)!;
    const bootstrap = ids.map((each) => cluster.listener('controller', each, 'CONTROLLER'));
    const set = { 'node.id': `${id}`, 'controller.quorum.auto.join.enable': 'true' };
    await startJoiner(cluster, { id: DUPLICATE, model: id, bootstrap, set });
    await untilQuorum('the duplicate to follow', cluster, ids, ({ observers }) => observers.some((o) => o.id === id));
    const watchUntilMs = Date.now() + 10_000;
    while (Date.now() < watchUntilMs) {
      const now = await untilQuorum('a leader', cluster, ids, () => true);
      expect(directoryOf(now, id) === directoryOf(before, id), `live voter ${id} was removed from the voters`);
      await delay(500);
    }
    const warning = 'is still running; every controller needs its own node.id';
    await until(`"${warning}"`, 30_000, () => Buffer.concat(cluster.errors).includes(warning));

    await cluster.kill9('controller', id);
    const isReplaced = (quorum: QuorumDescription) =>
      ![undefined, directoryOf(before, id)].includes(directoryOf(quorum, id));
    await untilQuorum('the dead voter to be replaced', cluster, ids, isReplaced);
  } finally {
    await cluster.stop();
  }
}
