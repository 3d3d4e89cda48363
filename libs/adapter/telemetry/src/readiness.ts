import type { Service } from './run-service';

type Readiness = Pick<Service, 'isReady' | 'whyNotReady' | 'whyNotInSync'>;

/** The reason that `/readyz` reports; undefined if the service is ready. */
export function whyNotReady(service: Readiness): string | undefined {
  return service.isReady() ? undefined : (service.whyNotReady() ?? 'not ready');
}

/** The reason that `/readyz?isr=true` reports; undefined if the service is in sync, or has no replicas and is ready. */
export function whyNotInSync(service: Readiness): string | undefined {
  return service.whyNotInSync === undefined ? whyNotReady(service) : service.whyNotInSync();
}
