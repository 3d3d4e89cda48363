// The schedule of a run: a pure function of the seed and the length, so that Milena and Apache Kafka get the same one.
import { seededRandom, type SeededRandom } from '../conformance/harness/seeded-random.ts';

/**
 * `afterSeconds` counts from the start of the step. `target` is a node's name or one of `ROLE_TARGETS`. An event
 * hits all brokers of a machine, unless `brokerIndex` selects one.
 */
export interface Event {
  kind: Kind;
  afterSeconds: number;
  seconds?: number | undefined;
  target?: string | undefined;
  brokerIndex?: number | undefined;
  // Parameters of single kinds, which the checks need too. `Drawn` has all parameters of a kind.
  peers?: string;
  firstFails?: string;
  intactFails?: string;
  isLossyLeader?: boolean;
}
export type Step = { events: Event[] } | { quietSeconds: number };

/** Targets that mean another node from time to time. The runner resolves them when a step begins. */
const ROLE_TARGETS = ['active controller', 'standby controller', 'acks=1 leader'];
const MACHINES = ['machine-1', 'machine-2', 'machine-3'];
const BROKERS_PER_MACHINE = 4;
const WITH_DISK = [...MACHINES, ...ROLE_TARGETS];
const ANY_NODE = [...WITH_DISK, 'active controller', 'gateway', 'shim', 'registry-1', 'registry-2'];

const STORE_FAULTS = ['slow', 'throttled', 'denied', 'hang', 'reset', 'lost-response'] as const;

const QUIET_SECONDS = 60;
/** Planned time between two quiet periods. */
const BUSY_SECONDS = 300;
/** Planned time for the cluster and the clients to recover from a step. */
const RECOVERY_SECONDS = 15;
/** Planned time after which the topics are deleted and restored, once. The gate's schedule ends before. */
const RESTORE_AFTER_SECONDS = 60;
/** Planned time of the events that have no `seconds`, or that take much longer than those. */
const WORK_SECONDS: Partial<Record<Kind, number>> = {
  'last-replica': 45,
  'rolling-restart': 50,
  failover: 15,
  maintenance: 15,
  decommission: 60,
  balance: 15,
  'kill-all': 15,
  'flip-bit': 20,
  'kill-store': 20,
  'restore-topics': 40,
};

const between = (random: SeededRandom, min: number, max: number) => min + random.below(max - min + 1);
/** Half of the outages end well within `broker.session.timeout.ms` (9 s), and the others outlast it. */
const outageSeconds = (random: SeededRandom) => (random.chance(0.5) ? between(random, 1, 5) : between(random, 10, 20));
const onNode = (targets: string[]) => (random: SeededRandom) => ({
  target: random.pick(targets),
  seconds: outageSeconds(random),
});
const onMachine = (random: SeededRandom) => ({ target: random.pick(MACHINES) });
const onBroker = (random: SeededRandom) => ({
  target: random.pick([...MACHINES, 'acks=1 leader']),
  brokerIndex: random.below(BROKERS_PER_MACHINE),
});
const cut = (random: SeededRandom) => ({
  ...onNode(ANY_NODE)(random),
  direction: random.pick(['both ways', 'both ways', 'inbound', 'outbound']),
  peers: random.pick(['nodes', 'nodes and clients']),
});

/** The parameters that are drawn without replacement. */
interface Decks {
  briefCuts: () => 'reset' | 'reject';
  losses: () => 'drop-volume' | 'power-failure' | 'replace-disk';
  firstToReturn: () => 'lossy' | 'first' | 'intact';
}

/** For each kind of event, how to draw its parameters. */
const KINDS = {
  kill: onNode(ANY_NODE),
  pause: onNode(ANY_NODE),
  restart: onNode(ANY_NODE),
  'kill-all': (random: SeededRandom) => ({ seconds: between(random, 1, 5) }),
  failover: onMachine,
  'kill-broker': onBroker,
  'pause-broker': (random: SeededRandom) => ({ ...onBroker(random), seconds: outageSeconds(random) }),
  'kill-supervisor': onNode(MACHINES),
  'pause-supervisor': onNode(MACHINES),
  drop: cut,
  reject: cut,
  reset: cut,
  // The situation in which a guess about a failure does most harm: the leader is healthy and clients still reach it.
  'brief-cut': (random: SeededRandom, decks: Decks) => ({
    target: 'acks=1 leader',
    how: decks.briefCuts(),
    seconds: between(random, 3, 5),
  }),
  delay: (random: SeededRandom) => ({ target: random.pick(ANY_NODE), seconds: between(random, 5, 20) }),
  'power-failure': onNode(WITH_DISK),
  'drop-volume': onNode(WITH_DISK),
  'freeze-disk': onNode(WITH_DISK),
  'slow-disk': (random: SeededRandom) => ({ target: random.pick(WITH_DISK), seconds: between(random, 15, 30) }),
  'fill-disk': onNode(WITH_DISK),
  'replace-disk': onNode(WITH_DISK),
  'flip-bit': (random: SeededRandom) => ({ target: random.pick(WITH_DISK), draw: random.below(2 ** 30) }),
  'clock-jump': (random: SeededRandom) => ({
    ...onNode(ANY_NODE)(random),
    bySeconds: random.pick([-1, 1]) * random.pick([5, 30, 120, 900]),
  }),
  'store-fault': (random: SeededRandom) => ({ how: random.pick(STORE_FAULTS), seconds: between(random, 5, 20) }),
  'kill-store': () => ({}),
  'last-replica': (random: SeededRandom, decks: Decks) => ({
    firstFails: random.pick(['restart', 'kill'] as const),
    intactFails: random.pick(['restart', 'restart', 'pause'] as const),
    lossyFails: decks.losses(),
    isLossyLast: random.chance(0.3),
    isLossyLeader: random.chance(0.5),
    returnsFirst: decks.firstToReturn(),
  }),
  'rolling-restart': () => ({}),
  'rotate-certificates': () => ({}),
  'rotate-password': () => ({}),
  maintenance: onMachine,
  balance: (random: SeededRandom) => ({ brokerIndex: random.below(BROKERS_PER_MACHINE) }),
  decommission: onMachine,
  'change-topics': () => ({}),
  'restore-topics': () => ({}),
};

export type Kind = keyof typeof KINDS;

/** The parameters of an event of this kind. */
export type Drawn<Of extends Kind> = ReturnType<(typeof KINDS)[Of]>;

export const isKind = (name: string): name is Kind => Object.hasOwn(KINDS, name);

/** The names of all kinds of event. */
export const EVENT_KINDS = Object.keys(KINDS).filter(isKind);

/** The kinds that may follow another event at once. None of them can lose a write, so no pair loses two replicas. */
const SECOND_KINDS: Kind[] = [
  'pause',
  'pause-broker',
  'restart',
  'drop',
  'reject',
  'reset',
  'delay',
  'clock-jump',
  'store-fault',
];
const OVERLAPPABLE = new Set([
  ...SECOND_KINDS,
  ...['kill', 'kill-supervisor', 'power-failure', 'drop-volume', 'freeze-disk', 'fill-disk', 'replace-disk'],
]);
/** The kinds that have lost records before. They get every third step. */
const FREQUENT_KINDS: Kind[] = ['last-replica', 'brief-cut'];
/** The kinds that have their own places in the schedule. */
const PLACED_KINDS: Kind[] = [...FREQUENT_KINDS, 'failover', 'restore-topics'];

/** Draws without replacement and reshuffles when empty, so that a run of moderate length meets every item. */
function deck<const Item>(random: SeededRandom, items: readonly Item[]) {
  const left: Item[] = [];
  return () => {
    if (left.length === 0) left.push(...items);
    return left.splice(random.below(left.length), 1)[0]!;
  };
}

const plannedSeconds = (events: Event[]) =>
  RECOVERY_SECONDS +
  Math.max(...events.map(({ kind, afterSeconds, seconds = 0 }) => afterSeconds + seconds + (WORK_SECONDS[kind] ?? 0)));

/** The planned length of some steps. Unlike their real duration, it does not depend on the speed of the machine. */
export const plannedMinutesOf = (steps: Step[]) =>
  steps.reduce((sum, step) => sum + ('events' in step ? plannedSeconds(step.events) : step.quietSeconds), 0) / 60;

/**
 * Plans about `minutes` of steps, of which the last is a quiet period. A longer schedule begins with the events of a
 * shorter one.
 * @param options `only` limits the kinds, and disables overlaps.
 */
export function planSchedule({
  seed,
  minutes,
  only,
}: {
  seed: number;
  minutes: number;
  only?: Kind[] | undefined;
}): Step[] {
  const random = seededRandom(seed);
  const decks = {
    briefCuts: deck(random, ['reset', 'reset', 'reject']),
    losses: deck(random, ['drop-volume', 'drop-volume', 'power-failure', 'replace-disk']),
    firstToReturn: deck(random, ['lossy', 'lossy', 'lossy', 'first', 'intact']),
  };
  const frequent = deck(random, FREQUENT_KINDS);
  const other = deck(random, only ?? EVENT_KINDS.filter((kind) => !PLACED_KINDS.includes(kind)));
  const draw = (kind: Kind, afterSeconds: number): Event => ({ kind, afterSeconds, ...KINDS[kind](random, decks) });
  const steps: Step[] = [];
  let elapsedSeconds = 0;
  let busySeconds = 0;
  let isRestorePending = only === undefined;
  for (let index = random.below(3); steps.length === 0 || elapsedSeconds < minutes * 60 - QUIET_SECONDS; index += 1) {
    // This step draws nothing and adds to the requested length, so it does not change the other steps of a seed.
    if (isRestorePending && elapsedSeconds >= RESTORE_AFTER_SECONDS) {
      steps.push({ events: [draw('restore-topics', 0)] });
      isRestorePending = false;
    }
    const isNearEnd = elapsedSeconds > minutes * 60 - 3 * QUIET_SECONDS;
    if (busySeconds >= BUSY_SECONDS && !isNearEnd) {
      steps.push({ quietSeconds: QUIET_SECONDS });
      elapsedSeconds += QUIET_SECONDS;
    }
    if (busySeconds >= BUSY_SECONDS) busySeconds = 0;
    // A failover begins a run and follows each quiet period, where it need not wait for an earlier fencing to expire.
    const nextKind = () => (busySeconds === 0 ? 'failover' : index % 3 === 0 ? frequent() : other());
    const first = draw(only === undefined ? nextKind() : other(), 0);
    const events = [first];
    // The store has one fault at a time: a second one would replace the first, and end with it.
    const secondKinds = SECOND_KINDS.filter((kind) => kind !== 'store-fault' || first.kind !== kind);
    if (only === undefined && OVERLAPPABLE.has(first.kind) && random.chance(0.4))
      events.push(draw(random.pick(secondKinds), random.below(first.seconds! + 1)));
    steps.push({ events });
    elapsedSeconds += plannedSeconds(events);
    busySeconds += plannedSeconds(events);
  }
  return [...steps, { quietSeconds: QUIET_SECONDS }];
}

/** One line that states an event with all its parameters. */
export function describeEvent({
  kind,
  afterSeconds,
  target,
  seconds,
  ...others
}: Event & { broker?: number | undefined }) {
  const details = Object.entries(others).map(([key, value]) => `${key}=${value}`);
  return [
    afterSeconds > 0 ? `after ${afterSeconds} s,` : '',
    kind,
    target ?? '',
    seconds === undefined ? '' : `for ${seconds} s`,
    details.length > 0 ? `(${details.join(', ')})` : '',
  ]
    .filter((part) => part !== '')
    .join(' ');
}
