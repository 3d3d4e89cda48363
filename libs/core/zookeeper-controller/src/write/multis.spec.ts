import { ZnodeStore } from '../testing/znode-store';
import { TOPICS_PATH } from '../kafka-paths';
import { controllerClaim } from './controller-claim';
import { intoMultis } from './multis';
import { creation, type WriteGroup } from './write-group';
import { openZnodes } from '../znode-acl';

const CONTEXT = { controllerId: 1, controllerEpoch: 1, acl: openZnodes };
const made = (name: string, bytes: number): WriteGroup => [
  creation(`${TOPICS_PATH}/${name}`, Buffer.alloc(bytes), CONTEXT),
];

describe('the writes of a controller', () => {
  it('are split in order into several multis, each with an epoch check', () => {
    const limits = { bytes: 1000, bytesMax: 5000 };
    const multis = intoMultis([made('a', 300), made('b', 300), [], made('c', 300), made('d', 3000)], 7, limits);
    const paths = multis.ok ? multis.value.map(({ steps }) => steps.map(({ path }) => path.split('/').at(-1))) : [];
    expect(paths).toEqual([
      ['controller_epoch', 'a', 'b'],
      ['controller_epoch', 'c'],
      ['controller_epoch', 'd'],
    ]);
  });

  it("are rejected before anything is written if they exceed ZooKeeper's size limit", () => {
    const multis = intoMultis([made('a', 10), made('b', 5000)], 7, { bytes: 1000, bytesMax: 5000 });
    expect(multis).toMatchObject({ ok: false, error: { code: 'MESSAGE_TOO_LARGE' } });
  });

  it('have no effect once another controller is elected', () => {
    const store = new ZnodeStore();
    const claim = controllerClaim({ epoch: 0, version: 0 }, { brokerId: 2, timestampMs: 5, acl: openZnodes });
    expect(store.multi(claim)).toBeUndefined();
    expect(store.multi(claim)).toBe('NodeExists');
    for (const [version, error] of [[0, 'BadVersion'] as const, [1, undefined] as const]) {
      const multis = intoMultis([made('a', 10)], version);
      expect(multis.ok && multis.value.map((multi) => store.multi(multi))).toEqual([error]);
      expect(store.found().has(`${TOPICS_PATH}/a`)).toBe(error === undefined);
    }
  });
});
