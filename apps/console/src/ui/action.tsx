import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { callUnaryMethod, useTransport } from '@connectrpc/connect-query';
import { useQueryClient } from '@tanstack/react-query';
import { use, useState, type ReactNode } from 'react';
import { OverlayTriggerStateContext } from 'react-aria-components';
import { isGatewayUnreachable } from '../api/describe-error';
import { isPolled } from '../api/is-polled';
import { useSendOnce } from '../api/use-send-once';
import { useCaller } from '../caller/caller';
import { Button } from './button';
import { DialogButton, type DialogButtonProps } from './dialog';
import { TextField } from './fields';
import { Grpcurl } from './grpcurl';
import { Notice } from './notices';
import { FormButtons, SendOnceForm } from './send-once-form';

/** A button that opens an `ActionForm`. It is omitted if the caller lacks the ACL or the gateway is read-only. */
export function ActionButton({ isAllowed, ...props }: DialogButtonProps & { readonly isAllowed: boolean }): ReactNode {
  const { readOnly } = useCaller();
  return isAllowed && !readOnly && <DialogButton {...props} />;
}

interface ActionFormProps<I extends DescMessage, O extends DescMessage> {
  readonly method: DescMethodUnary<I, O>;
  /** Builds the request from the fields. It throws an error that names the field if one is invalid. */
  readonly request: () => MessageInitShape<I>;
  readonly submitLabel: string;
  /** Marks the action as destructive: the user must type this name of the resource. */
  readonly confirmName?: string;
  readonly isDisabled?: boolean;
  readonly onDone?: (response: MessageShape<O>) => void;
  /** If set, the dialog stays open after the call and shows this result. */
  readonly renderResult?: (response: MessageShape<O>) => ReactNode;
  /** The fields, and what the action will do. */
  readonly children?: ReactNode;
}

/**
 * The form in a dialog that calls one method of the admin API. Success refreshes all queries, and closes the dialog
 * unless there is a result or a warning to show.
 */
export function ActionForm<I extends DescMessage, O extends DescMessage>(props: ActionFormProps<I, O>): ReactNode {
  const { method, request, submitLabel, confirmName, isDisabled = false, onDone, renderResult, children } = props;
  const transport = useTransport();
  const queries = useQueryClient();
  const dialog = use(OverlayTriggerStateContext);
  const [typedName, setTypedName] = useState('');
  const sending = useSendOnce(
    async () => callUnaryMethod(transport, method, validRequest(request)),
    (response) => {
      // `onDone` may leave the page, so with warnings it waits for the Done button.
      if (warningsOf(response).length === 0) {
        if (renderResult === undefined) dialog?.close();
        onDone?.(response);
      }
      void queries.invalidateQueries({ predicate: isPolled });
    },
  );
  const { data, error, isPending } = sending;
  const warnings = data === undefined ? [] : warningsOf(data);
  if (data !== undefined && (renderResult !== undefined || warnings.length > 0)) {
    return (
      <ActionResult warnings={warnings} onClose={() => warnings.length > 0 && onDone?.(data)}>
        {renderResult?.(data)}
      </ActionResult>
    );
  }
  const canSubmit = !isDisabled && (confirmName === undefined || typedName === confirmName);
  const footer = (
    <>
      {isGatewayUnreachable(error) && <p>The change may or may not have been made. Check before you repeat it.</p>}
      <FormButtons className="row form-buttons">
        <Button slot="close">Cancel</Button>
        <Button
          type="submit"
          variant={confirmName === undefined ? 'primary' : 'danger'}
          isDisabled={!canSubmit}
          isPending={isPending}
        >
          {submitLabel}
        </Button>
      </FormButtons>
    </>
  );
  return (
    <SendOnceForm className="stack" sending={sending} canSubmit={canSubmit} footer={footer}>
      {children}
      {confirmName !== undefined && (
        <TextField label={`Type “${confirmName}” to confirm`} value={typedName} onChange={setTypedName} />
      )}
      <Grpcurl method={method} request={request} />
    </SendOnceForm>
  );
}

interface ActionResultProps {
  readonly warnings: readonly string[];
  readonly onClose: () => void;
  readonly children: ReactNode;
}

function ActionResult({ warnings, onClose, children }: ActionResultProps): ReactNode {
  return (
    <>
      {warnings.map((warning) => (
        <Notice key={warning} tone="warning" title="The change was made, with a warning">
          {warning}
        </Notice>
      ))}
      {children}
      <FormButtons className="row form-buttons">
        <Button slot="close" variant="primary" autoFocus onPress={onClose}>
          Done
        </Button>
      </FormButtons>
    </>
  );
}

/** The `warnings` field, which the responses of several changes have. */
function warningsOf(response: object): readonly string[] {
  return (response as { readonly warnings?: readonly string[] }).warnings ?? [];
}

/** Builds a request, and converts what that throws to the error of an invalid request. */
export function validRequest<T>(request: () => T): T {
  try {
    return request();
  } catch (error) {
    throw new ConnectError(ConnectError.from(error).rawMessage, Code.InvalidArgument);
  }
}
