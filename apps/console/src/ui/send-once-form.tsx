import { use, useEffect, useRef, type MouseEvent, type ReactNode } from 'react';
import { Form, OverlayTriggerStateContext } from 'react-aria-components';
import type { Sending } from '../api/use-send-once';
import { ErrorNotice } from './notices';

interface SendOnceFormProps {
  readonly className: string;
  readonly sending: Sending<unknown>;
  readonly canSubmit: boolean;
  /** What follows the error: the `FormButtons`, and any advice. */
  readonly footer: ReactNode;
  readonly children: ReactNode;
}

/** A form that changes something. Neither a double click nor a repeated Enter sends it twice, even if the call fails. */
export function SendOnceForm({ className, sending, canSubmit, footer, children }: SendOnceFormProps): ReactNode {
  const { send, error } = sending;
  const failure = useRef<HTMLDivElement>(null);
  // A failed change may have been made, so the next Enter must not reach the form.
  useEffect(() => failure.current?.focus(), [error]);
  // A closed dialog returns the focus to its button, so repeated Enter opens it again, with its defaults.
  const acceptsEnter = useRef(use(OverlayTriggerStateContext) === null);
  return (
    <Form
      className={className}
      onSubmit={(event) => {
        event.preventDefault();
        // React passes the events of a dialog on to the forms around its button.
        event.stopPropagation();
        if (canSubmit) send();
      }}
    >
      <div
        className="form-fields"
        onChange={() => (acceptsEnter.current = true)}
        onKeyDownCapture={(event) => {
          const isSubmit = event.key === 'Enter' && event.target instanceof HTMLInputElement;
          if (isSubmit && !acceptsEnter.current) event.preventDefault();
        }}
      >
        {children}
      </div>
      {error !== null && (
        <div ref={failure} tabIndex={-1}>
          <ErrorNotice error={error} />
        </div>
      )}
      {footer}
    </Form>
  );
}

/** The buttons that end a form. They ignore the second click of a double click, whichever of them is there by then. */
export function FormButtons({
  className,
  children,
}: {
  readonly className: string;
  readonly children: ReactNode;
}): ReactNode {
  return (
    <div className={className} onClickCapture={ignoreRepeatedClick}>
      {children}
    </div>
  );
}

function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}
