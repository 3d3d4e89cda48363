import { useId, useState, type ReactNode } from 'react';
import { Select, TextField } from '../../../ui/fields';
import { Notice } from '../../../ui/notices';
import { readSchemaFiles } from './read-schema-files';
import type { SerdeChoice } from './serde-choice';

interface SerdeFieldsProps {
  readonly part: 'Key' | 'Value';
  readonly choice: SerdeChoice;
  readonly onChange: (choice: SerdeChoice) => void;
}

/** The further fields of the formats `subject` and `file`. Other formats have none. */
export function SerdeFields({ part, choice, onChange }: SerdeFieldsProps): ReactNode {
  const field = (name: 'subject' | 'version' | 'messageName') => ({
    value: choice[name],
    onChange: (text: string) => onChange({ ...choice, [name]: text }),
  });
  const message = <TextField label={`${part} message`} placeholder="Protobuf's first" {...field('messageName')} />;
  if (choice.format === 'subject') {
    return (
      <div className="columns">
        <TextField label={`${part} subject`} isRequired {...field('subject')} />
        <TextField label={`${part} version`} placeholder="Latest" {...field('version')} />
        {message}
      </div>
    );
  }
  if (choice.format !== 'file') return null;
  const [main, ...imports] = choice.files;
  const moveFirst = (path: string): void =>
    onChange({ ...choice, files: choice.files.toSorted((a, b) => Number(b.path === path) - Number(a.path === path)) });
  const paths = Object.fromEntries(
    choice.files
      .map(({ path }) => path)
      .toSorted()
      .map((path) => [path, path]),
  );
  return (
    <div className="columns">
      <FilesField
        label={`${part} schema files`}
        onChange={(files) => onChange({ ...choice, files, messageName: '' })}
      />
      {main && imports.length > 0 && (
        <Select label={`${part} schema`} options={paths} value={main.path} onChange={moveFirst} />
      )}
      {main?.path.toLowerCase().endsWith('.proto') && message}
    </div>
  );
}

function FilesField({
  label,
  onChange,
}: {
  readonly label: string;
  readonly onChange: (files: SerdeChoice['files']) => void;
}): ReactNode {
  const id = useId();
  const [problem, setProblem] = useState('');
  const choose = (files: readonly File[]): void => {
    setProblem('');
    readSchemaFiles(files).then(onChange, (error: Error) => {
      setProblem(error.message);
      onChange([]);
    });
  };
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        id={id}
        type="file"
        multiple
        accept=".avsc,.proto,.json"
        onChange={(event) => choose([...(event.target.files ?? [])])}
      />
      {problem && <Notice tone="warning">{problem}</Notice>}
    </div>
  );
}
