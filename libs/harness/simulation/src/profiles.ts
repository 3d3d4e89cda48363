import { PLANTED_BUGS, type PlantedBug } from './planted-bugs';
import type { ProfileName } from './profile-name';
import { runBackupSeed } from './profiles/backup-profile';
import { runBalancingSeed } from './profiles/balancing-profile';
import { runBitRotSeed } from './profiles/bit-rot-profile';
import { runClusterSeed } from './profiles/cluster-profile';
import { runCombinedSeed } from './profiles/combined-profile';
import { runControllerSeed } from './profiles/controller-profile';
import { runFencingSeed } from './profiles/fencing-profile';
import { runKafkaClientSeed } from './profiles/kafka-client-profile';
import { runMachinesSeed } from './profiles/machines-profile';
import { runMigrationSeed } from './profiles/migration-profile';
import { runMirrorSeed } from './profiles/mirror-profile';
import type { ProfileOptions } from './profiles/profile-options';
import { runQuorumSeed } from './profiles/quorum-profile';
import { runSchemaRegistrySeed } from './profiles/schema-registry-profile';
import { runTieredStorageSeed } from './profiles/tiered-storage-profile';
import { runTieringOperatorSeed } from './profiles/tiering-operator-profile';
import { runZookeeperModeSeed } from './profiles/zookeeper-mode-profile';
import { runZookeeperSeed } from './profiles/zookeeper-profile';
import type { SeedReport } from './seed-report';
import type { WorldOptions } from './world';

/** The options of a run, apart from its seed. */
export interface RunOptions extends WorldOptions {
  /** Name of one of `PLANTED_BUGS`. */
  readonly plantedBug?: PlantedBug['bug'];
}

/** A kind of cluster with its workload, faults and checkers. */
export interface Profile {
  readonly name: ProfileName;
  run(seed: number, options?: RunOptions): Promise<SeedReport>;
}

/** The profiles, smallest first. */
export const PROFILES: readonly Profile[] = [
  profile('quorum', runQuorumSeed),
  profile('controller', runControllerSeed),
  profile('zookeeper', runZookeeperSeed),
  profile('cluster', runClusterSeed),
  profile('bit-rot', runBitRotSeed),
  profile('fencing', runFencingSeed),
  profile('combined', runCombinedSeed),
  profile('kafka-client', runKafkaClientSeed),
  profile('schema-registry', runSchemaRegistrySeed),
  profile('tiered-storage', runTieredStorageSeed),
  profile('tiering-operator', runTieringOperatorSeed),
  profile('backup', runBackupSeed),
  profile('mirror', runMirrorSeed),
  profile('balancing', runBalancingSeed),
  profile('machines', runMachinesSeed),
  profile('zookeeper-mode', runZookeeperModeSeed),
  profile('migration', runMigrationSeed),
];

function profile(name: Profile['name'], play: (seed: number, options: ProfileOptions) => Promise<SeedReport>): Profile {
  return {
    name,
    run: (seed, { plantedBug, ...options } = {}) => {
      const planted = PLANTED_BUGS.find(({ bug }) => bug === plantedBug);
      if (plantedBug !== undefined && planted === undefined) throw new Error(`no planted bug ${plantedBug}`);
      return play(seed, { ...options, ...(planted && { plant: planted.plant }) });
    },
  };
}
