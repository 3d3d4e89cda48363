import { brokerName } from '@milena/admin-api';
import { isActiveBroker, isBalanceActive, type BrokerRegistration, type MetadataImage } from '@milena/metadata';
import { agreeing, named, type BrokerReports, type Finding } from './finding';

/** A problem that a broker may have. */
interface BrokerCheck {
  readonly code: Finding['code'];
  readonly applies: (broker: BrokerRegistration, reports: BrokerReports, image: MetadataImage) => boolean;
  /** The rest of the sentence after `Broker 1`, and after `Brokers 1 and 2`. */
  readonly problem: readonly [singular: string, plural: string];
  /** `placeholder` is the argument of a command that selects the brokers: `ID` or `--machine ID`. */
  readonly action: (placeholder: string) => string;
}

const CHECKS: readonly BrokerCheck[] = [
  {
    code: 'DISK_FULL',
    applies: ({ id }, reports) => reports.get(id)?.hasFullLogDirectory === true,
    problem: ['has a full disk and rejects writes to it.', 'have full disks and reject writes to them.'],
    action: () =>
      'Add disk space, or move replicas to other brokers. To give up old records instead, find the largest topics with ' +
      '`milena topic sizes`, and run `milena config set topic TOPIC retention.ms=MILLISECONDS`.',
  },
  {
    code: 'LOG_DIRECTORY_OFFLINE',
    applies: ({ id }, reports) => (reports.get(id)?.offlineLogDirectoryCount ?? 0) > 0,
    problem: ['has a failed log directory.', 'have failed log directories.'],
    action: () => "Find the I/O error in the broker's log, replace the disk, and restart the broker.",
  },
  {
    code: 'BROKER_FENCED',
    applies: ({ fenced }) => fenced,
    problem: [
      'is fenced: it is down, starting, or cut off from the controllers.',
      'are fenced: they are down, starting, or cut off from the controllers.',
    ],
    action: (placeholder) =>
      'Start each broker that is down. The /readyz page of a running broker shows what it waits for. ' +
      `If a broker is gone for good, run \`milena broker decommission ${placeholder}\`.`,
  },
  {
    code: 'BROKER_UNREACHABLE',
    applies: (broker, reports) => isActiveBroker(broker) && !reports.has(broker.id),
    problem: [
      'does not respond to the gateway, so its disks and settings were not checked.',
      'do not respond to the gateway, so their disks and settings were not checked.',
    ],
    action: () => 'Check that each broker runs, and that the gateway can connect to its inter-broker listener.',
  },
  {
    code: 'BROKER_SHUTTING_DOWN',
    applies: ({ fenced, inControlledShutdown }) => inControlledShutdown && !fenced,
    problem: ['is in controlled shutdown.', 'are in controlled shutdown.'],
    action: () => 'Start each broker again once it has stopped.',
  },
  {
    code: 'BROKER_IN_MAINTENANCE',
    applies: ({ id }, _, image) => image.brokerMode(id)?.mode === 'MAINTENANCE',
    problem: [
      'is in maintenance mode, so other brokers lead its partitions and a balance moves no replicas to it.',
      'are in maintenance mode, so other brokers lead their partitions and a balance moves no replicas to them.',
    ],
    action: (placeholder) =>
      `When the work on a broker is done, run \`milena broker maintenance ${placeholder} --off\`.`,
  },
];

/** Describes the brokers that are inactive, in maintenance mode, unreachable or have a disk problem, and stalled moves. */
export function brokerFindings(image: MetadataImage, reports: BrokerReports): readonly Finding[] {
  const found = CHECKS.flatMap(({ code, applies, problem, action }): readonly Finding[] => {
    const ids = image.brokers().flatMap((broker) => (applies(broker, reports, image) ? [broker.id] : []));
    if (ids.length === 0) return [];
    const { subject, placeholder } = subjectOf(image, ids);
    const sentence = `${subject} ${agreeing(ids.length, ...problem)}`;
    return [{ code, problem: sentence, action: action(placeholder), resources: ids.map(brokerName) }];
  });
  return [
    ...(image.brokers().some(isActiveBroker) ? [] : [noActiveBroker(image)]),
    ...found,
    ...stalledDirectories(reports),
    ...stalledMoves(image),
  ];
}

/** Names a machine in place of its brokers if it has several and all of them are affected. */
function subjectOf(
  image: MetadataImage,
  ids: readonly number[],
): { readonly subject: string; readonly placeholder: string } {
  const affected = image.brokers().filter(({ id }) => ids.includes(id));
  const isComplete = (machine: string): boolean => {
    const brokers = image.brokers().filter(({ machineId }) => machineId === machine);
    return brokers.length > 1 && brokers.every((broker) => affected.includes(broker));
  };
  const machines = [...new Set(affected.flatMap(({ machineId }) => machineId ?? []))].filter(isComplete);
  if (machines.length === 0) return { subject: named('Broker', ids), placeholder: 'ID' };
  const otherIds = affected.filter(({ machineId = '' }) => !machines.includes(machineId)).map(({ id }) => id);
  const subject = `All brokers of ${named('machine', machines)}`;
  const others = otherIds.length === 0 ? '' : `, and ${named('broker', otherIds)},`;
  return { subject: `${subject}${others}`, placeholder: '--machine ID' };
}

function noActiveBroker(image: MetadataImage): Finding {
  return {
    code: 'NO_ACTIVE_BROKER',
    problem: 'No broker is active, so clients cannot connect.',
    action: 'Start the brokers.',
    resources: [],
    ...(image.brokers().some(({ fenced }) => fenced) && { cause: 'BROKER_FENCED' }),
  };
}

function stalledDirectories(reports: BrokerReports): readonly Finding[] {
  const affected = [...reports]
    .filter(([, { stalledLogDirectories }]) => stalledLogDirectories.length > 0)
    .sort(([left], [right]) => left - right);
  const labels = affected.flatMap(([id, report]) =>
    report.stalledLogDirectories.map(({ path }) => `${path} of broker ${id}`),
  );
  if (labels.length === 0) return [];
  return [
    {
      code: 'LOG_DIRECTORY_STALLED',
      problem: `Writes to ${named('log dir', labels)} are stalled.`,
      action:
        'Check the disk or volume: it may be frozen, throttled, detached or without any free space. A stalled log directory ' +
        'rejoins the ISRs by itself when its disk responds, so the broker needs no restart.',
      resources: affected.map(([id]) => brokerName(id)),
    },
  ];
}

function stalledMoves(image: MetadataImage): readonly Finding[] {
  const stalled = (subject: string, reason: string, resources: readonly string[]): Finding => ({
    code: 'MOVES_STALLED',
    problem: `${subject} is stalled: ${reason.replace(/\.$/, '')}.`,
    action: 'Remove that obstacle. The controller then continues by itself.',
    resources,
  });
  const { balance } = image;
  const isStalled = isBalanceActive(balance) && balance.state === 'RUNNING' && balance.detail !== '';
  return [
    ...(isStalled ? [stalled('The balance', balance.detail, [])] : []),
    ...[...image.brokerModes()]
      .filter(({ stall }) => stall !== '')
      .map(({ brokerId, stall }) => stalled(`The decommission of broker ${brokerId}`, stall, [brokerName(brokerId)])),
  ];
}
