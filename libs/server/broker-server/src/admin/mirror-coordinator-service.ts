import { mirrorCoordinatorRpcs } from '@milena/cluster-protocol';
import type { MirrorCoordinator } from '@milena/mirror-coordinator';
import { success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { serveService } from './serve-service';

/** Registers `MirrorCoordinatorService`. */
export function serveMirrorCoordinator(host: ServiceHost, coordinator: MirrorCoordinator): void {
  serveService(host, mirrorCoordinatorRpcs, {
    testMirrorSource: (request) => coordinator.testSource(request),
    describeMirrorLinks: (request) => success(coordinator.describeLinks(request)),
    compareMirrorOffsets: (request) => coordinator.compareOffsets(request),
    commitMirrorOffsets: (request) => coordinator.commitOffsets(request),
  });
}
