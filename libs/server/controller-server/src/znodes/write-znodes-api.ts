import { writeZnodesRpc } from '@milena/cluster-protocol';
import { createDelta, type MetadataImage } from '@milena/metadata';
import { failure, runAtOnce, success, type Steps } from '@milena/model';
import { runInSlices, type CallOrigin } from '@milena/platform';
import { decideWrites, isKafkaChroot, type WriteZnodesRequest, type WriteZnodesResponse } from '@milena/zookeeper';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import type { ControllerApi } from '../api/controller-api';
import type { QuorumController } from '../quorum-controller';
import { atLeastOneRecord } from './at-least-one-record';
import type { Submitted } from './write-admission';

/** The controller's handler of WriteZnodes requests, which carry the write operations of ZooKeeper clients. */
export const writeZnodesApi: ControllerApi<WriteZnodesRequest, WriteZnodesResponse> = {
  rpc: writeZnodesRpc,
  async handle(controller, request, origin) {
    const { zookeeper } = controller;
    const rejection = zookeeper.unsupportedError();
    if (rejection !== undefined) return { ok: false, error: rejection };
    if (!isKafkaChroot(request.kafkaChroot ?? '/'))
      return failure('INVALID_REQUEST', 'kafka_chroot must be unset or a path outside /zookeeper');
    const packets = request.clients.flatMap((client) => client.packets);
    const bytes = packets.reduce((sum, packet) => sum + packet.length, 0);
    const size = { changes: packets.length, bytes };
    return zookeeper.admission.admit(size, () =>
      runInSlices(controller.options.platform, write(controller, request, origin)),
    );
  },
};

/**
 * Decides the writes in steps, and submits them in the last one. The response is encoded in steps too. If the znodes have changed meanwhile, as when a session
 * expired, the writes are decided again at once.
 */
function* write(
  controller: QuorumController,
  request: WriteZnodesRequest,
  origin: CallOrigin,
): Steps<Submitted<WriteZnodesResponse>> {
  const { zookeeper, options } = controller;
  const decideOn = (image: MetadataImage, after: MetadataImage | undefined) =>
    decideWrites(image.znodes, request, {
      // When rebuilding the response for a retried request, use the time of the original decision.
      nowMs: after?.znodes.lastTimeMs ?? options.platform.clock.wallMs(),
      sizeInBytesMax: zookeeper.sizeInBytesMax,
      changeBytesMax: zookeeper.changeBytesMax,
      enforcesQuota: zookeeper.enforcesQuota,
      lastZxid: zookeeper.lastZxid(image),
    });
  const ahead = controller.imagesFor(origin.callId);
  const decided = controller.isActive ? yield* decideOn(ahead.before, ahead.after) : undefined;
  if (decided !== undefined && ahead.after === undefined) yield* createDelta(ahead.before).prepare(decided.records);
  const committed = controller.submit(
    (image, after) => {
      const isCurrent = decided !== undefined && image.znodes === ahead.before.znodes && after === ahead.after;
      const { records, respond } = isCurrent ? decided : runAtOnce(decideOn(image, after));
      return { records: atLeastOneRecord(records), respond: (appended) => respond(appended?.baseOffset) };
    },
    { operation: 'write znodes', timeoutMs: CONTROLLER_LIMITS.commitWaitMsMax, ...origin },
  );
  zookeeper.warnIfNearlyFull();
  const outcome = committed.then(async (result) =>
    result.ok ? success(await runInSlices(options.platform, result.value)) : result,
  );
  return { outcome };
}
