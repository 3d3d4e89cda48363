import type { DescMessage, DescMethodServerStreaming, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { useTransport } from '@connectrpc/connect-query';
import { useEffect, useEffectEvent, useState, useSyncExternalStore } from 'react';
import { gatewayUnreachable } from './describe-error';

const RECONNECT_MS = 2_000;
/** A stream without a message for this long is opened again, because a firewall may have dropped its connection. */
const SILENCE_MS = 30_000;
const NO_TIMEOUT = 0;
/** Errors that a later attempt may not have. A lost connection maps to `Unknown` or `Canceled`. */
const RETRIABLE = [Code.Unavailable, Code.Unknown, Code.Canceled, Code.DeadlineExceeded, Code.ResourceExhausted];

interface StreamOptions<I extends DescMessage, O extends DescMessage> {
  /** Identifies the stream: a different key opens a new one, and undefined closes it. */
  readonly key: string | undefined;
  /** Returns the request. It is called again for each reconnection, so it can continue after the last message. */
  readonly request: () => MessageInitShape<I>;
  /** Receives each message. If it returns a promise, the next message is read after it, which slows down the gateway. */
  readonly onMessage: (message: MessageShape<O>) => void | Promise<void>;
}

/**
 * Reads an endless server stream while the tab is visible, and reconnects after a transient error. Returns the latest error,
 * until a message arrives again.
 */
export function useStream<I extends DescMessage, O extends DescMessage>(
  method: DescMethodServerStreaming<I, O>,
  options: StreamOptions<I, O>,
): ConnectError | undefined {
  const transport = useTransport();
  const isVisible = useSyncExternalStore(watchVisibility, () => !document.hidden);
  const [error, setError] = useState<ConnectError>();
  const request = useEffectEvent(options.request);
  const onMessage = useEffectEvent(options.onMessage);
  const { key } = options;
  useEffect(() => {
    setError(undefined);
    if (key === undefined || !isVisible) return undefined;
    let attempt = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const connectAfter = (delayMs: number): void => {
      clearTimeout(timer);
      timer = setTimeout(connect, delayMs);
    };
    const read = async (signal: AbortSignal): Promise<void> => {
      const response = await transport.stream(method, signal, NO_TIMEOUT, undefined, only(request()));
      for await (const message of response.message) {
        if (signal.aborted) return;
        connectAfter(SILENCE_MS);
        setError(undefined);
        await onMessage(message);
      }
      throw gatewayUnreachable();
    };
    function connect(): void {
      attempt.abort();
      const { signal } = (attempt = new AbortController());
      // Every stream sends its first message at once.
      timer = setTimeout(() => fail(gatewayUnreachable()), SILENCE_MS);
      read(signal).catch((cause: unknown) => signal.aborted || fail(ConnectError.from(cause)));
    }
    function fail(failure: ConnectError): void {
      setError(failure);
      clearTimeout(timer);
      if (RETRIABLE.includes(failure.code)) connectAfter(RECONNECT_MS);
    }
    connect();
    return () => {
      clearTimeout(timer);
      attempt.abort();
    };
  }, [transport, method, key, isVisible]);
  return error;
}

function watchVisibility(onChange: () => void): () => void {
  document.addEventListener('visibilitychange', onChange);
  return () => document.removeEventListener('visibilitychange', onChange);
}

async function* only<T>(item: T): AsyncGenerator<T> {
  yield await Promise.resolve(item);
}
