import type { ReactNode } from 'react';
import { Dialog, DialogTrigger, Heading, Modal, ModalOverlay, type ModalOverlayProps } from 'react-aria-components';
import { Button, type ButtonProps } from './button';

export interface DialogButtonProps extends Pick<ButtonProps, 'variant' | 'aria-label' | 'isDisabled'> {
  /** The text of the button. */
  readonly label: string;
  /** The heading of the dialog. Default: the label. */
  readonly title?: string;
  readonly isWide?: boolean;
  /** The content. It is mounted when the dialog opens, so its state starts fresh and its queries run only then. */
  readonly children: ReactNode;
}

/** A button that opens a modal dialog. */
export function DialogButton({ label, title = label, isWide, children, ...button }: DialogButtonProps): ReactNode {
  return (
    <DialogTrigger>
      <Button {...button}>{label}</Button>
      <ModalDialog title={title} isWide={isWide}>
        {children}
      </ModalDialog>
    </DialogTrigger>
  );
}

interface ModalDialogProps extends Pick<ModalOverlayProps, 'isOpen' | 'onOpenChange'> {
  readonly title: string;
  readonly isWide: boolean | undefined;
  readonly children: ReactNode;
}

/** A modal dialog. Outside a `DialogButton`, `isOpen` controls it. */
export function ModalDialog({ title, isWide, children, ...overlay }: ModalDialogProps): ReactNode {
  return (
    <ModalOverlay className="overlay" {...overlay}>
      <Modal className={isWide ? 'modal wide' : 'modal'}>
        <Dialog className="stack">
          <div className="card-heading">
            <Heading slot="title">{title}</Heading>
            <Button slot="close" variant="quiet" aria-label="Close">
              ✕
            </Button>
          </div>
          {children}
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}
