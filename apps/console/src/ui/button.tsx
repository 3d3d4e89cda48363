import type { ReactNode } from 'react';
import { Button as AriaButton, type ButtonProps as AriaButtonProps } from 'react-aria-components';

export interface ButtonProps extends Omit<AriaButtonProps, 'className'> {
  /** `quiet` looks like a link, and suits table cells. */
  readonly variant?: 'default' | 'primary' | 'danger' | 'quiet';
}

/**
 * `isPending` only dims the button. React Aria would announce it by a reference to the button, which dangles once the
 * button's dialog has closed.
 */
/** A button in one of the variants of the design. */
export function Button({ variant = 'default', isPending = false, ...props }: ButtonProps): ReactNode {
  return <AriaButton className={`button ${variant}`} data-busy={isPending || undefined} {...props} />;
}
