import { useEffect, useEffectEvent, useId, useState, type ReactNode } from 'react';
import {
  FieldError,
  Input,
  Label,
  Text,
  TextArea,
  TextField as AriaTextField,
  type TextFieldProps as AriaTextFieldProps,
} from 'react-aria-components';

const TYPING_PAUSE_MS = 250;

interface TextFieldProps extends Omit<AriaTextFieldProps, 'className' | 'children'> {
  readonly label: string;
  readonly description?: string;
  readonly placeholder?: string;
  /** Makes the field a text area with this many lines. */
  readonly rows?: number;
}

/** A labelled text input. Integers are text too, until `parseInt64` or `parseInt32` reads them. */
export function TextField({ label, description, placeholder = '', rows, ...props }: TextFieldProps): ReactNode {
  // In a dialog, Tab leaves a date field. With a year of four digits, typing moves on to the hour by itself.
  const max = props.type === 'datetime-local' ? '9999-12-31T00:00' : undefined;
  return (
    <AriaTextField className="field" autoComplete="off" spellCheck="false" {...props}>
      <Label>{label}</Label>
      {rows === undefined ? (
        <Input placeholder={placeholder} max={max} />
      ) : (
        <TextArea placeholder={placeholder} rows={rows} />
      )}
      {description !== undefined && <Text slot="description">{description}</Text>}
      <FieldError />
    </AriaTextField>
  );
}

interface FieldProps<T> {
  readonly label: string;
  readonly value: T;
  readonly onChange: (value: T) => void;
}

/** A search box whose label is its placeholder. It reports a change when the user pauses typing. */
export function SearchField({ label, value, onChange }: FieldProps<string>): ReactNode {
  const [typed, setTyped] = useState<string>();
  const report = useEffectEvent((text: string) => {
    onChange(text);
    setTyped(undefined);
  });
  useEffect(() => {
    if (typed === undefined) return undefined;
    const timer = setTimeout(() => report(typed), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <input
      className="search"
      type="search"
      aria-label={label}
      placeholder={label}
      value={typed ?? value}
      onChange={(event) => setTyped(event.target.value)}
    />
  );
}

interface SelectProps<T extends string> extends FieldProps<T> {
  /** Labels by value. */
  readonly options: Readonly<Record<T, string>>;
  readonly isLabelHidden?: boolean;
}

/** A labelled choice of one value. */
export function Select<T extends string>({
  label,
  isLabelHidden,
  options,
  value,
  onChange,
}: SelectProps<T>): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id} className={isLabelHidden ? 'visually-hidden' : undefined}>
        {label}
      </label>
      <select id={id} value={value} onChange={(event) => onChange(event.target.value as T)}>
        {Object.entries<string>(options).map(([each, text]) => (
          <option key={each} value={each}>
            {text}
          </option>
        ))}
      </select>
    </div>
  );
}

/** A checkbox with its label. */
export function Checkbox({ label, value, onChange }: FieldProps<boolean>): ReactNode {
  return (
    <label className="checkbox">
      <input type="checkbox" checked={value} onChange={(event) => onChange(event.target.checked)} />
      {label}
    </label>
  );
}
