import { useState, type ReactNode } from 'react';
import { Form } from 'react-aria-components';
import { useLocation } from 'wouter';
import { Button } from '../ui/button';
import { TextField } from '../ui/fields';

/** A form that goes to `path`, with the typed text as the parameter `id`. */
export function OpenById({ label, path }: { readonly label: string; readonly path: string }): ReactNode {
  const [, navigate] = useLocation();
  const [id, setId] = useState('');
  return (
    <Form
      className="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        navigate(`${path}?${new URLSearchParams({ id })}`);
      }}
    >
      <TextField label={label} value={id} onChange={setId} />
      <Button type="submit" isDisabled={id === ''}>
        Open
      </Button>
    </Form>
  );
}
