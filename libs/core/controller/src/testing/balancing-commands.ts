import type { MetadataRecord } from '@milena/metadata';
import { success, ZERO_UUID, type Result } from '@milena/model';
import { BalanceExecutor } from '../balancing/balance-executor';
import type { SetBrokerModeRequest } from '../balancing/balancing-requests';
import { cancelBalance } from '../balancing/cancel-balance';
import { setBrokerMode } from '../balancing/set-broker-mode';
import { startBalance } from '../balancing/start-balance';
import { partitionRules } from '../partitions/partition-rules';
import { targetReplicas } from '../partitions/reassignment';
import { deleteTopics } from '../topics/delete-topics';
import { idNamed, REQUEST_DEFAULTS, type Scenario } from './scenario';

type Command = (scenario: Scenario, target: string, words: readonly string[]) => Result<null>;

/** Enough steps for any planning in a transcript. */
const STEPS_MAX = 100;

function limitsOf(words: readonly string[]) {
  const max = words.find((word) => word.startsWith('max='))?.slice('max='.length);
  return { concurrentMovesMax: Number(max ?? 0), throttleBytesPerSecond: 0 };
}

/** `balance ID [max=] TOPIC-P:1,2 ...` starts a balance that moves the partitions from their current replicas. */
const balance: Command = (scenario, id, words) => {
  const { image, defaults } = scenario;
  const moves = words.flatMap((word) => {
    const [, name = '', index, to] = /^(.*)-(\d+):(.*)$/.exec(word) ?? [];
    if (to === undefined) return [];
    const topicId = image.topicByName(name)?.id ?? ZERO_UUID;
    const partition = Number(index);
    const state = image.partition(topicId, partition);
    return [{ topicId, partition, from: state ? targetReplicas(state) : [], to: to.split(',').map(Number), bytes: 0 }];
  });
  const request = { ...REQUEST_DEFAULTS, ...limitsOf(words), balanceId: idNamed(id), moves };
  return scenario.commit(startBalance(image, request, { defaults, wallMs: 0 })).result;
};

/** `step` runs a new executor, as after a controller failover, until it writes a batch or has nothing to do. */
const step: Command = (scenario) => {
  const executor = new BalanceExecutor();
  const context = { defaults: scenario.defaults, nowMs: 0, wallMs: 0, sizes: { sizeOf: undefined }, fullBrokerIds: [] };
  const newId = () => idNamed(`plan${scenario.image.provenance.offset}`);
  let records: readonly MetadataRecord[] = [];
  for (let count = 0; count < STEPS_MAX && records.length === 0; count++) {
    records = executor.step(scenario.image, { ...context, newId });
  }
  scenario.append(records);
  return success(null);
};

function modeCommand(change: SetBrokerModeRequest['change']): Command {
  return (scenario, brokers, words) => {
    const allowRackLoss = words.includes('allow-rack-loss');
    const request = {
      ...REQUEST_DEFAULTS,
      ...limitsOf(words),
      brokerIds: brokers.split(',').map(Number),
      change,
      allowRackLoss,
    };
    const decision = setBrokerMode(scenario.image, request, scenario);
    const { result } = scenario.commit(decision);
    const { image, defaults } = scenario;
    scenario.append(decision.unfinished?.sweep.step(image, { rulesOf: partitionRules(image, defaults) }) ?? []);
    scenario.lastRecords = [...decision.records, ...scenario.lastRecords];
    return result;
  };
}

/** The transcript commands for balances and broker modes, by name. */
export const BALANCING_COMMANDS: Readonly<Record<string, Command>> = {
  balance,
  step,
  'cancel-balance': (scenario) => scenario.commit(cancelBalance(scenario.image, REQUEST_DEFAULTS)).result,
  maintenance: modeCommand('START_MAINTENANCE'),
  'end-maintenance': modeCommand('END_MAINTENANCE'),
  decommission: modeCommand('DECOMMISSION'),
  recommission: modeCommand('RECOMMISSION'),
  /** The new replicas of the topic's first partition that is being reassigned join the ISR. */
  'catch-up'(scenario, name) {
    const states = [...(scenario.image.topicByName(name)?.partitions() ?? [])];
    const partition = states.findIndex(({ addingReplicas }) => addingReplicas.length > 0);
    const { isr = [], addingReplicas = [] } = states[partition] ?? {};
    scenario.proposeIsr(name, partition, [...isr, ...addingReplicas]);
    return success(null);
  },
  delete(scenario, name) {
    scenario.commit(deleteTopics(scenario.image, { ...REQUEST_DEFAULTS, topics: [{ name }] }, scenario));
    return success(null);
  },
};

/** Formats a balancing record briefly; undefined for any other record. */
export function balancingText({ image }: Scenario, record: MetadataRecord): string | undefined {
  if (record.type === 'BrokerModeRecord') return `broker ${record.brokerId} ${record.mode} ${record.stall}`.trim();
  if (record.type === 'BalanceMoveRecord') {
    const { topicId, partition, from, to } = record.move;
    return `move ${image.topicById(topicId)?.name ?? 'deleted'}-${partition} ${from.join()} to ${to.join()} ${record.state}`;
  }
  if (record.type !== 'BalanceRecord') return undefined;
  const { reason, state, completedMoves, skippedMoves, totalMoves, detail } = record;
  return `balance ${reason} ${state}: ${completedMoves} completed and ${skippedMoves} skipped of ${totalMoves}${detail && `; ${detail}`}`;
}
