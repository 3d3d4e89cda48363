import { use, useEffect, useEffectEvent, useState, type ReactNode } from 'react';
import { OverlayTriggerStateContext } from 'react-aria-components';
import { plural } from '../../../format/numbers';
import { Button } from '../../../ui/button';
import { DialogButton } from '../../../ui/dialog';
import { download } from '../../../ui/download';
import { ErrorNotice, Notice } from '../../../ui/notices';
import { FormButtons } from '../../../ui/send-once-form';
import { EXPORT_BYTES_MAX, exportFile, type ExportedFile, type ExportSource } from './export-file';
import type { ExportFormat } from './record-export';

interface ExportProps {
  readonly topic: string;
  readonly format: ExportFormat;
  readonly source: ExportSource;
}

/** Exports records in a dialog, which shows the progress. A file that lacks anything is saved only on request. */
export function ExportButton({ isDisabled, ...props }: ExportProps & { readonly isDisabled: boolean }): ReactNode {
  return (
    <DialogButton label={`Export ${props.format.name}`} variant="quiet" isDisabled={isDisabled}>
      <Export {...props} />
    </DialogButton>
  );
}

function Export({ topic, format, source }: ExportProps): ReactNode {
  const dialog = use(OverlayTriggerStateContext);
  const [recordCount, setRecordCount] = useState(0);
  const [incomplete, setIncomplete] = useState<ExportedFile>();
  const [error, setError] = useState<unknown>();
  const save = ({ parts }: ExportedFile): void => {
    download(`${topic}.${format.extension}`, parts);
    dialog?.close();
  };
  const run = useEffectEvent(async (signal: AbortSignal) => {
    const file = await exportFile(source(signal), format, { bytesMax: EXPORT_BYTES_MAX, onProgress: setRecordCount });
    if (file.gaps.length > 0) setIncomplete(file);
    else if (!signal.aborted) save(file);
  });
  useEffect(() => {
    const closing = new AbortController();
    run(closing.signal).catch((failure: unknown) => closing.signal.aborted || setError(failure));
    return () => closing.abort();
  }, []);
  const state = error !== undefined ? 'The export has failed.' : incomplete === undefined && 'Reading…';
  return (
    <>
      <p role="status">
        {plural(recordCount, 'record')} read. {state}
      </p>
      <ErrorNotice error={error} />
      {incomplete && (
        <Notice tone="warning" title="The export is incomplete">
          {incomplete.gaps.join(' ')}
        </Notice>
      )}
      <FormButtons className="row form-buttons">
        <Button slot="close">Cancel</Button>
        {incomplete && <Button onPress={() => save(incomplete)}>Save the incomplete file</Button>}
      </FormButtons>
    </>
  );
}
