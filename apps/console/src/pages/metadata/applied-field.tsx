import { useState, type ReactNode } from 'react';
import { TextField } from '../../ui/fields';

interface AppliedFieldProps {
  readonly label: string;
  readonly placeholder: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** A field that reports its text on Enter or when it loses the focus, because half of a value is an invalid request. */
export function AppliedField({ value, onChange, ...labels }: AppliedFieldProps): ReactNode {
  const [typed, setTyped] = useState<string>();
  const apply = (): void => {
    if (typed !== undefined) onChange(typed);
    setTyped(undefined);
  };
  return (
    <div className="search">
      <TextField
        {...labels}
        value={typed ?? value}
        onChange={setTyped}
        onBlur={apply}
        onKeyDown={({ key }) => key === 'Enter' && apply()}
      />
    </div>
  );
}
