import { useMutation } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';

/** A change that is sent once, and again only after it has failed. */
export interface Sending<Response> {
  readonly send: () => void;
  readonly data: Response | undefined;
  readonly error: Error | null;
  readonly isPending: boolean;
}

/** Sends a change. After a success, `send` does nothing for as long as the component is mounted. */
export function useSendOnce<Response>(
  call: () => Promise<Response>,
  onSuccess: (response: Response) => void,
): Sending<Response> {
  const { mutate, data, error, isPending } = useMutation({ mutationFn: call, onSuccess });
  // `isPending` is true only after the next render, and false again before a dialog has closed.
  const isSent = useRef(false);
  useEffect(() => {
    if (error !== null) isSent.current = false;
  }, [error]);
  const send = (): void => {
    if (isSent.current) return;
    isSent.current = true;
    mutate();
  };
  return { send, data, error, isPending };
}
