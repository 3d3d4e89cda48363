import type { DescMessage, DescMethodServerStreaming, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { useTransport } from '@connectrpc/connect-query';
import { useEffect, useEffectEvent, useState, useSyncExternalStore } from 'react';

const RECONNECT_MS = 2_000;
/** Errors that a later attempt may not have. `Unknown` is what a lost connection maps to. */
const RETRIABLE = [Code.Unavailable, Code.Unknown, Code.DeadlineExceeded, Code.ResourceExhausted];

interface StreamOptions<I extends DescMessage, O extends DescMessage> {
  /** Identifies the stream: a different key opens a new one, and undefined closes it. */
  readonly key: string | undefined;
  /** Returns the request. It is called again for each reconnection, so it can continue after the last message. */
  readonly request: () => MessageInitShape<I>;
  /** Receives each message. If it returns a promise, the next message is read after it, which slows down the gateway. */
  readonly onMessage: (message: MessageShape<O>) => void | Promise<void>;
}

/**
 * Reads a server stream while the tab is visible, and reconnects after a transient error. Returns the latest error,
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
    const closing = new AbortController();
    const { signal } = closing;
    const read = async (): Promise<void> => {
      const response = await transport.stream(method, signal, undefined, undefined, only(request()));
      for await (const message of response.message) {
        if (signal.aborted) return;
        setError(undefined);
        await onMessage(message);
      }
    };
    let timer: ReturnType<typeof setTimeout> | undefined;
    const connect = (): void =>
      void read().catch((cause: unknown) => {
        if (signal.aborted) return;
        const failure = ConnectError.from(cause);
        setError(failure);
        if (RETRIABLE.includes(failure.code)) timer = setTimeout(connect, RECONNECT_MS);
      });
    connect();
    return () => {
      clearTimeout(timer);
      closing.abort();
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
