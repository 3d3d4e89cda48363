import { NO_TASKS, type Tasks, type Topology } from '@milena/group-metadata';
import type { GroupCoordinator } from '../group-coordinator';
import type { Moment } from '../moment';
import type { StreamsHeartbeatRequest } from '../streams-groups/streams-heartbeat';
import { shownStreamsHeartbeat } from './shown-streams';

/** The epochs and tasks that a stream thread last received. */
interface Thread {
  epoch: number;
  endpointEpoch: number;
  assigned: Tasks;
}

/** Simulated streams group members. Each uses its name as member id and continues from its last response. */
export class StreamsThreads {
  readonly #threads = new Map<string, Thread>();
  readonly #applications = new Map<string, Topology>();

  constructor(private readonly note: (line: string) => void) {}

  /** Sets the topology with which the group's threads join from now on. */
  setApplication(groupId: string, topology: Topology): void {
    this.#applications.set(groupId, topology);
  }

  /** Sends a heartbeat. `joins` makes it a join and names the process; `saysTasks` includes the owned tasks. */
  beat(
    { coordinator, now }: { readonly coordinator: GroupCoordinator; readonly now: Moment },
    name: string,
    {
      joins,
      saysTasks,
      ...text
    }: Partial<StreamsHeartbeatRequest> & {
      readonly groupId: string;
      readonly joins?: string;
      readonly saysTasks: boolean;
    },
  ): void {
    const thread = this.#threads.get(name) ?? { epoch: 0, endpointEpoch: -1, assigned: NO_TASKS };
    this.#threads.set(name, thread);
    const topology = this.#applications.get(text.groupId);
    const joining = { memberEpoch: 0, rebalanceTimeoutMs: 5_000, processId: joins ?? '', owned: NO_TASKS };
    const request: StreamsHeartbeatRequest = {
      memberId: name,
      memberEpoch: thread.epoch,
      endpointEpoch: thread.endpointEpoch,
      clientId: name,
      clientHost: `/${name}`,
      shutsDown: false,
      knowsClientTagStatus: true,
      ...(joins === undefined ? {} : { ...joining, ...(topology === undefined ? {} : { topology }) }),
      ...(saysTasks ? { owned: thread.assigned } : {}),
      ...text,
    };
    coordinator.streamsHeartbeat(request, now, (response) => {
      if (response.error === 'NONE') {
        thread.epoch = Math.max(0, response.memberEpoch);
        thread.endpointEpoch = response.endpointEpoch;
      }
      if (response.assigned !== undefined) thread.assigned = response.assigned;
      this.note(`${name}: ${shownStreamsHeartbeat(response)}`);
    });
  }
}
