import type { IncomingMessage, ServerResponse } from 'node:http';
import type { RenderMetrics } from './metrics-page';
import { createRestartCheckPage } from './restart-check-page';
import type { Service } from './run-service';

/**
 * Handles a request for `/metrics`, `/healthz`, `/readyz` or `/restart-check` and returns true. Ignores any other
 * request and returns false.
 */
export type MonitorHandler = (request: IncomingMessage, response: ServerResponse) => boolean;

/** The sources of the metrics and the readiness status. */
export interface MonitorHandlerOptions {
  readonly metricsPage: RenderMetrics;
  readonly service: Omit<Service, 'start' | 'stop'>;
}

const TEXT = 'text/plain; charset=utf-8';
/** Maximum number of concurrent scrapes. A response is large and stays in memory while its client does not read it. */
const SCRAPES_MAX = 32;
const SCRAPE_WITHIN_MS = 10_000;
const PATHS: readonly string[] = ['/metrics', '/healthz', '/readyz', '/restart-check'];
const ALWAYS_SAFE = { safe: true, reasons: [], warnings: [] };

/**
 * Creates the handler of the monitoring endpoints that every process serves:
 * - `/metrics`: Prometheus metrics; `?name[]=` selects individual metrics, as in other exporters.
 * - `/healthz`: 200 while the process is alive.
 * - `/readyz`: 200 if the service is ready, otherwise 503 with a one-line reason.
 * - `/readyz?isr=true`: likewise, but 200 from the first time that the service is ready and in sync.
 * - `/restart-check`: 200 if the service may stop now, otherwise 503, with the details as JSON.
 * Only GET and HEAD are allowed. The number and the duration of scrapes are limited.
 */
export function createMonitorHandler({ metricsPage, service }: MonitorHandlerOptions): MonitorHandler {
  let scrapes = 0;
  const restartCheck = createRestartCheckPage(() => service.checkRestart?.() ?? Promise.resolve(ALWAYS_SAFE));

  function readiness(response: ServerResponse, query: string): void {
    const isr = new URLSearchParams(query).get('isr') ?? 'false';
    if (isr !== 'true' && isr !== 'false') return end(response, 400, 'isr must be true or false\n');
    const reason = isr === 'true' && service.whyNotInSync !== undefined ? service.whyNotInSync() : whyNotReady();
    if (reason === undefined) return end(response, 200, 'ready\n');
    end(response, 503, `${reason.replaceAll('\n', ' ')}\n`);
  }

  function whyNotReady(): string | undefined {
    return service.isReady() ? undefined : (service.whyNotReady() ?? 'not ready');
  }

  async function metrics({ socket }: IncomingMessage, response: ServerResponse, query: string): Promise<void> {
    if (scrapes >= SCRAPES_MAX) return end(response, 503, 'too many concurrent scrapes\n');
    scrapes += 1;
    const deadline = setTimeout(() => socket.destroy(), SCRAPE_WITHIN_MS).unref();
    const over = (): void => {
      scrapes -= 1;
      clearTimeout(deadline);
      response.off('close', over);
      socket.off('close', over);
    };
    response.on('close', over);
    // A pipelined response that is queued behind another one gets no 'close' event when the connection closes.
    socket.on('close', over);
    try {
      const { contentType, families } = await metricsPage(new URLSearchParams(query).getAll('name[]'));
      end(response, 200, families.join('\n'), contentType);
    } catch (error) {
      end(response, 500, `${error instanceof Error ? error.message : String(error)}\n`);
    }
  }

  return (request, response) => {
    const [path = '', query = ''] = (request.url ?? '').split('?', 2);
    if (!PATHS.includes(path)) return false;
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      response.setHeader('allow', 'GET, HEAD');
      end(response, 405, 'only GET and HEAD are allowed\n');
    } else if (path === '/metrics') void metrics(request, response, query);
    else if (path === '/readyz') readiness(response, query);
    else if (path === '/restart-check')
      void restartCheck().then(({ status, json }) => end(response, status, json, 'application/json'));
    else end(response, 200, 'alive\n');
    return true;
  };
}

function end(response: ServerResponse, status: number, text: string | Buffer, contentType = TEXT): void {
  const headers = {
    'content-type': contentType,
    'cache-control': 'no-store',
    'content-length': Buffer.byteLength(text),
  };
  response.writeHead(status, headers);
  response.end(text);
}
