import { callUnaryMethod, useTransport } from '@connectrpc/connect-query';
import { CompatibilityLevel, SchemaService, type CheckCompatibilityResponse } from '@milena/proto/admin/schema';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { FORMAT_NAMES } from '../../cluster/subject-table';
import { validRequest } from '../../ui/action';
import { Button } from '../../ui/button';
import { Select, TextField } from '../../ui/fields';
import { ErrorNotice, Notice } from '../../ui/notices';
import { schemaOf, type SchemaDraft } from './schema-draft';

interface SchemaEditorProps {
  /** The subject against which the draft is checked. */
  readonly subject: string;
  readonly draft: SchemaDraft;
  readonly onChange: (draft: SchemaDraft) => void;
}

/** The fields of a schema, and a compatibility check that changes nothing. */
export function SchemaEditor({ subject, draft, onChange }: SchemaEditorProps): ReactNode {
  const transport = useTransport();
  const check = useMutation({
    mutationFn: async (checked: Omit<SchemaEditorProps, 'onChange'>) =>
      callUnaryMethod(transport, SchemaService.method.checkCompatibility, {
        name: `subjects/${checked.subject}`,
        schema: validRequest(() => schemaOf(checked.draft)),
      }),
  });
  // A verdict must not stay beside a schema that has been edited since.
  const isCurrent = check.variables?.draft === draft && check.variables.subject === subject;
  return (
    <>
      <Select
        label="Format"
        options={FORMAT_NAMES}
        value={draft.format}
        onChange={(format) => onChange({ ...draft, format })}
      />
      <TextField
        label="Schema"
        rows={14}
        value={draft.text}
        onChange={(text) => onChange({ ...draft, text })}
        isRequired
      />
      <TextField
        label="References"
        description="Optional. One name=subject@version per line. Without @version, the latest version is used."
        placeholder="shop.Money=money@1"
        rows={2}
        value={draft.references}
        onChange={(references) => onChange({ ...draft, references })}
      />
      <div className="row">
        <Button
          isDisabled={subject === '' || draft.text === ''}
          isPending={check.isPending}
          onPress={() => check.mutate({ subject, draft })}
        >
          Check compatibility
        </Button>
      </div>
      {isCurrent && <ErrorNotice error={check.error} />}
      {isCurrent && check.data && <Verdict response={check.data} />}
    </>
  );
}

function Verdict({ response }: { readonly response: CheckCompatibilityResponse }): ReactNode {
  const level = CompatibilityLevel[response.compatibilityLevel];
  const { compatible = false, reasons, warnings } = response;
  if (compatible && warnings.length === 0) {
    return (
      <Notice tone="success" title="Compatible">
        The schema satisfies the level {level}.
      </Notice>
    );
  }
  return (
    <Notice
      tone={compatible ? 'warning' : 'danger'}
      title={compatible ? `Compatible at level ${level}, but a reader may fail` : `Incompatible at level ${level}`}
    >
      <ul className="reasons">
        {[...reasons, ...warnings].map((reason, index) => (
          <li key={index}>{reason}</li>
        ))}
      </ul>
    </Notice>
  );
}
