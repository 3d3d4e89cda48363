import type { DescMessage, DescMethod, MessageInitShape } from '@bufbuild/protobuf';
import { useState, type ReactNode } from 'react';
import { describeError } from '../api/describe-error';
import { grpcurlCommand } from '../api/grpcurl-command';
import { useCaller } from '../caller/caller';
import { Button } from './button';
import { Prose } from './prose';

interface GrpcurlProps<I extends DescMessage> {
  readonly method: Omit<DescMethod, 'input'> & { readonly input: I };
  /** Returns the request. It may throw an error that says what is missing. */
  readonly request: () => MessageInitShape<I>;
}

/** A collapsed section with the grpcurl command that sends the same request. */
export function Grpcurl<I extends DescMessage>(props: GrpcurlProps<I>): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="grpcurl" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>grpcurl command</summary>
      {isOpen && <Command {...props} />}
    </details>
  );
}

function Command<I extends DescMessage>({ method, request }: GrpcurlProps<I>): ReactNode {
  const { principal, grpcPort, grpcTls } = useCaller();
  const user = principal === 'User:ANONYMOUS' ? undefined : principal.replace(/^User:/, '');
  let command: string;
  try {
    command = grpcurlCommand(method, request(), {
      address: `${location.hostname}:${grpcPort}`,
      usesTls: grpcTls,
      user,
    });
  } catch (error) {
    return <p className="muted">{describeError(error).message}</p>;
  }
  return (
    <>
      <pre>{command}</pre>
      <p className="muted">
        {grpcTls && <Prose text="`ca.crt` is the certificate of the cluster’s CA. " />}
        {user !== undefined && <Prose text="Set `password` in the shell to your password. " />}
        {command.includes('${secret:?}') && (
          <Prose text="Set `secret` in the shell to the new secret, escaped as in JSON." />
        )}
      </p>
      <CopyButton text={command} />
    </>
  );
}

/** Copies text to the clipboard. Browsers allow that only on HTTPS and localhost; elsewhere the button is omitted. */
export function CopyButton({ text }: { readonly text: string }): ReactNode {
  const [copied, setCopied] = useState<string>();
  if (!isSecureContext) return null;
  return (
    <Button variant="quiet" onPress={() => void navigator.clipboard.writeText(text).then(() => setCopied(text))}>
      {copied === text ? 'Copied' : 'Copy'}
    </Button>
  );
}
