import { CommandFailure, printObject } from '@milena/cli-runtime';
import { promoteController, type QuorumAdmin } from '@milena/controller-client';
import { endpointText, isUuid, parseEndpoint, success, type Endpoint, type Result } from '@milena/model';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { withQuorum, type QuorumOptions } from './quorum-client';

/** A reason to wait is printed once it has lasted this long: a running replica fetches about twice per second. */
const REPORT_WAIT_AFTER_MS = 1_500;

export type AddControllerOptions = QuorumOptions & {
  /** `host:port` of the new controller's listener. */
  readonly endpoint?: string;
  readonly timeout: number;
};

export type ReplaceControllerOptions = AddControllerOptions & {
  /** Node id of the new controller, if it differs from that of the voter. */
  readonly with?: number;
};

type Goal = Pick<Parameters<typeof promoteController>[0], 'nodeId' | 'replacedId'>;

/** `milena quorum add-controller <id>`: promotes a controller that is running as an observer to a voter. */
export function addController(nodeId: number, options: AddControllerOptions): Promise<void> {
  return promote({ nodeId, replacedId: undefined }, options);
}

/** `milena quorum replace-controller <id>`: replaces a voter by a controller with a new disk or a new node id. */
export function replaceController(replacedId: number, options: ReplaceControllerOptions): Promise<void> {
  return promote({ nodeId: options.with ?? replacedId, replacedId }, options);
}

async function promote(goal: Goal, options: AddControllerOptions): Promise<void> {
  const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
  const { quorum, isChanged } = await withQuorum(options, async (admin) => {
    const endpoint = await endpointOf(goal, options, admin);
    if (!endpoint.ok) return endpoint;
    const onStep = progressPrinter(() => platform.clock.monotonicMs());
    return promoteController({
      ...goal,
      endpoint: endpoint.value,
      platform,
      admin,
      timeoutMs: options.timeout,
      onStep,
    });
  });
  if (!isChanged) process.stderr.write(`Controller ${goal.nodeId} is already a running voter; nothing was changed.\n`);
  await printObject(options.output, { changed: isChanged, voters: quorum.voters.map(({ replica }) => replica.id) });
}

/** The new controller's listener; undefined if the leader reports it. The leader verifies it before it adds a voter. */
async function endpointOf(
  { nodeId }: Goal,
  options: AddControllerOptions,
  admin: QuorumAdmin,
): Promise<Result<Endpoint | undefined>> {
  if (options.endpoint !== undefined) {
    const given = parseEndpoint(options.endpoint);
    if (given === undefined) throw new CommandFailure(2, `--endpoint ${options.endpoint}: must be host:port`);
    return success(given);
  }
  if ('bootstrapController' in options) return success(undefined);
  const described = await admin.describe();
  if (!described.ok) return described;
  // After a disk replacement, the address is that of the old voter.
  const known = described.value.voters.find(({ replica }) => replica.id === nodeId)?.endpoint;
  if (known !== undefined) return success(known);
  const remedy = 'pass --endpoint HOST:PORT, or connect to the controllers with --bootstrap-controller';
  throw new CommandFailure(2, `a broker does not report the listener of controller ${nodeId}; ${remedy}`);
}

/** Prints each change to stderr, and each reason to wait that lasts. */
function progressPrinter(nowMs: () => number): Parameters<typeof promoteController>[0]['onStep'] {
  let waiting = { reason: '', dueMs: Infinity };
  return (step) => {
    if (step.type !== 'wait') {
      const voter = `voter ${step.voter.id} with directory id ${step.voter.directoryId}`;
      process.stderr.write(
        step.type === 'add' ? `Added ${voter} at ${endpointText(step.endpoint)}.\n` : `Removed ${voter}.\n`,
      );
    } else if (step.reason !== waiting.reason) {
      waiting = { reason: step.reason, dueMs: nowMs() + REPORT_WAIT_AFTER_MS };
    } else if (nowMs() >= waiting.dueMs) {
      waiting.dueMs = Infinity;
      process.stderr.write(`Waiting: ${step.reason}.\n`);
    }
  };
}

export type RemoveControllerOptions = QuorumOptions & {
  readonly controllerId: number;
  readonly controllerDirectoryId: string;
  readonly timeout: number;
};

/** `milena quorum remove-controller`: removes a voter from the quorum, whether or not it is running. */
export async function removeController(options: RemoveControllerOptions): Promise<void> {
  const { controllerId: id, controllerDirectoryId: directoryId, timeout } = options;
  if (!isUuid(directoryId)) {
    throw new CommandFailure(
      2,
      `--controller-directory-id ${directoryId}: must be a directory id as shown by milena quorum describe`,
    );
  }
  await withQuorum(options, (admin) =>
    admin.changeVoters({ type: 'removeVoter', voter: { id, directoryId } }, timeout),
  );
  await printObject(options.output, { removed: id, directoryId });
}
