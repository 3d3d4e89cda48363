import { errorName } from '@milena/model';
import type { Counter, Distribution, Meter } from '@milena/platform';
import { forEachErrorCode } from './errors-in';

const PREFIX = 'kafka_network_requestmetrics';

/**
 * Kafka's RequestMetrics (kafka.network:type=RequestMetrics) of one API. Recording allocates only for the first use of
 * a version or an error code, which creates its series.
 */
export class RequestMetrics {
  readonly #totalTime: Distribution;
  readonly #localTime: Distribution;
  readonly #remoteTime: Distribution;
  readonly #throttleTime: Distribution;
  readonly #requestsByVersion: (Counter | undefined)[] = [];
  readonly #errorsByCode = new Map<number, Counter>();
  readonly #countError = (code: number): void => this.#errorsOf(code).add(1);

  constructor(
    private readonly meter: Meter,
    private readonly request: string,
  ) {
    const time = (phase: string, what: string): Distribution =>
      meter.quantiles(`${PREFIX}_${phase}timems`, `${what} in milliseconds, by API.`, { request });
    this.#totalTime = time('total', 'Total time from request to response');
    this.#localTime = time('local', 'Time to decode a request and run its handler until the handler first waits');
    this.#remoteTime = time('remote', 'Time from the first wait of a handler to its result');
    this.#throttleTime = time('throttle', 'Throttle time that a response imposed on the client');
  }

  /** Records a request that has ended, with or without a response. */
  recordRequest(version: number, totalMs: number): void {
    this.#totalTime.record(totalMs);
    const counter = (this.#requestsByVersion[version] ??= this.meter.counter(
      `${PREFIX}_requests_total`,
      'Requests by API and version.',
      { request: this.request, version: `${version}` },
    ));
    counter.add(1);
  }

  /** Records the phases of a request whose handler has returned. */
  recordPhases(localMs: number, remoteMs: number, throttleMs: number): void {
    this.#localTime.record(localMs);
    this.#remoteTime.record(Math.max(0, remoteMs));
    this.#throttleTime.record(throttleMs);
  }

  /** Counts every error code in a response and in its nested arrays. NONE counts too, as in Kafka. */
  recordErrors(response: object): void {
    forEachErrorCode(response, this.#countError);
  }

  #errorsOf(code: number): Counter {
    let counter = this.#errorsByCode.get(code);
    if (counter === undefined) {
      const labels = { request: this.request, error: errorName(code) };
      counter = this.meter.counter(`${PREFIX}_errors_total`, 'Error codes in responses, by API and error.', labels);
      this.#errorsByCode.set(code, counter);
    }
    return counter;
  }
}

/** Returns a function that gives the metrics of an API by its name. An API has series only once it has been used. */
export function createRequestMetrics(meter: Meter): (request: string) => RequestMetrics {
  const apis = new Map<string, RequestMetrics>();
  return (request) => {
    let metrics = apis.get(request);
    if (metrics === undefined) apis.set(request, (metrics = new RequestMetrics(meter, request)));
    return metrics;
  };
}
