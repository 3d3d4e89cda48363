import { performance } from 'node:perf_hooks';
import type { Meter } from '@milena/platform';

/** Minimum measurement window, so that a scrape right after another one does not report a momentary value. */
const MEASURED_MS_MIN = 1_000;

/**
 * Registers Kafka's two idle ratio gauges (0 to 1). Milena has one event loop where Kafka has request handler and
 * network thread pools, so both gauges report the fraction of time the event loop was idle since the last scrape.
 */
export function registerIdleGauges(meter: Meter): void {
  let before = performance.eventLoopUtilization();
  let idle = 1;
  const read = (): number => {
    const now = performance.eventLoopUtilization();
    const since = performance.eventLoopUtilization(now, before);
    if (since.idle + since.active < MEASURED_MS_MIN) return idle;
    before = now;
    idle = 1 - since.utilization;
    return idle;
  };
  const help = 'Fraction of time the event loop was idle, 0 to 1.';
  meter.gauge('kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', help, read);
  meter.gauge('kafka_network_socketserver_networkprocessoravgidle_percent', help, read);
}
