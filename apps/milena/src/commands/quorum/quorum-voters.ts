import { CommandFailure, printObject } from '@milena/cli-runtime';
import { promoteController } from '@milena/controller-client';
import { endpointText, isUuid } from '@milena/model';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { newVoterEndpoint, type NewVoterOptions } from './new-voter-endpoint';
import { withQuorum, type QuorumOptions } from './quorum-client';

/** A reason to wait is printed once it has lasted this long: a running replica fetches about twice per second. */
const REPORT_WAIT_AFTER_MS = 1_500;

export type ReplaceControllerOptions = NewVoterOptions & {
  /** Node id of the new controller, if it differs from that of the voter. */
  readonly with?: number;
};

type Goal = Pick<Parameters<typeof promoteController>[0], 'nodeId' | 'replacedId'>;

/** `milena quorum add-controller <id>`: promotes a controller that is running as an observer to a voter. */
export function addController(nodeId: number, options: NewVoterOptions): Promise<void> {
  return promote({ nodeId, replacedId: undefined }, options);
}

/** `milena quorum replace-controller <id>`: replaces a voter by a controller with a new disk or a new node id. */
export function replaceController(replacedId: number, options: ReplaceControllerOptions): Promise<void> {
  return promote({ nodeId: options.with ?? replacedId, replacedId }, options);
}

async function promote(goal: Goal, options: NewVoterOptions): Promise<void> {
  const platform = createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
  const { quorum, isChanged } = await withQuorum(options, async (admin) => {
    const endpoint = await newVoterEndpoint(goal.nodeId, options, admin);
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
