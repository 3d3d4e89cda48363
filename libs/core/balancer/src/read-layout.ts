import { isActiveBroker, machineOf, type BrokerRegistration } from '@milena/metadata';
import { NO_NODE, type Steps } from '@milena/model';
import type { FailureDomain, Location } from './failure-domains';
import { assign, loadOf, type Broker, type BrokerState, type Layout, type Partition, type Topic } from './layout';
import type { PlanRequest } from './plan';
import { StepBudget } from './step-budget';

/** Copies the replica assignment out of the image. A partition that is being reassigned counts with its target replicas. */
export function* readLayout(request: PlanRequest): Steps<Layout> {
  const { image, allowsSharedMachines, sizeOf, spareBytes } = request;
  const budget = new StepBudget();
  const domains = new Map<string, FailureDomain>();
  const byId = new Map<number, Broker>();
  const incomingOf = new Map<FailureDomain, Broker['incoming']>();
  const brokerOf = (id: number): Broker => {
    const known = byId.get(id);
    if (known !== undefined) return known;
    const registration = image.broker(id);
    const { machine, rack } = locationOf(id, registration, domains);
    const incoming = incomingOf.get(machine) ?? { bytes: 0 };
    incomingOf.set(machine, incoming);
    const broker = {
      id,
      machine,
      rack,
      state: stateOf(registration, request),
      replicas: 0,
      leaders: 0,
      bytes: 0,
      spareBytes: spareBytes?.get(id) ?? Infinity,
      incoming,
      isShortOfSpace: false,
    };
    byId.set(id, broker);
    return broker;
  };
  for (const { id } of image.brokers()) brokerOf(id);
  const inactive = image.brokers().flatMap((broker) => (isActiveBroker(broker) ? [] : [broker.id]));

  const topics: Topic[] = [];
  let reassigningCount = 0;
  let offlineCount = 0;
  for (const topicImage of image.topics()) {
    const topic: Topic = { image: topicImage, partitions: [], counts: new Map() };
    topics.push(topic);
    for (const { replicas, addingReplicas, removingReplicas, leader } of topicImage.partitions()) {
      const index = topic.partitions.length;
      const isReassigning = addingReplicas.length > 0 || removingReplicas.length > 0;
      if (isReassigning) reassigningCount++;
      if (leader === NO_NODE) offlineCount++;
      const from = isReassigning ? replicas.filter((id) => !removingReplicas.includes(id)) : replicas;
      // A partition that is short of a replica is not given the load of a copy merely to even out the brokers.
      const pinned = isReassigning || leader === NO_NODE || from.some((id) => inactive.includes(id));
      const bytes = sizeOf?.(topicImage, index) ?? 0;
      const partition: Partition = { topic, index, bytes, from, replicas: [], pinned };
      assign(partition, from.map(brokerOf));
      topic.partitions.push(partition);
      if (budget.endsStep(10)) yield;
    }
  }
  const brokers = [...byId.values()].sort((left, right) => left.id - right.id);
  const loadBefore = new Map(brokers.map((broker) => [broker, loadOf(broker)]));
  const open = brokers.filter(({ state }) => state === 'open');
  return {
    image,
    allowsSharedMachines,
    brokers,
    open,
    machines: [...new Set(open.map(({ machine }) => machine))],
    racks: [...new Set(open.map(({ rack }) => rack))],
    topics,
    reassigningCount,
    offlineCount,
    loadBefore,
    budget,
  };
}

/** Numbers the failure domains of a broker, and adds new ones to `domains`. The rack of an unregistered broker is unknown. */
function locationOf(id: number, broker: BrokerRegistration | undefined, domains: Map<string, FailureDomain>): Location {
  const numberOf = (name: string): FailureDomain => {
    const domain = domains.get(name) ?? domains.size;
    domains.set(name, domain);
    return domain;
  };
  const rack = broker?.rack === undefined ? 'no rack' : `rack ${broker.rack}`;
  return {
    machine: numberOf(`machine ${machineOf(broker ?? { id })}`),
    rack: numberOf(broker === undefined ? 'unknown rack' : rack),
  };
}

function stateOf(broker: BrokerRegistration | undefined, request: PlanRequest): BrokerState {
  if (broker === undefined) return 'unregistered';
  if (request.decommissioning.has(broker.id)) return 'decommissioning';
  if (request.cordoned.has(broker.id)) return 'cordoned';
  if (request.inMaintenance?.has(broker.id) === true) return 'maintenance';
  return isActiveBroker(broker) ? 'open' : 'fenced';
}
