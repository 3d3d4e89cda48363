import type { ReactNode } from 'react';

/** Sentences of the admin API, which puts commands and config keys in backticks. */
export function Prose({ text }: { readonly text: string }): ReactNode {
  return text.split('`').map((part, index) => (index % 2 === 0 ? part : <code key={index}>{part}</code>));
}
