import type { ReactNode } from 'react';
import { useCaller } from '../caller/caller';
import { DialogButton } from '../ui/dialog';
import { LOCAL_DOCS_URL, urlOfPage } from './manual-pages';

/**
 * Links to a page of the documentation site at `admin.docs.url`. Without that config, it opens a dialog that explains
 * how to get the page, because a link to a site that may not run would fail without a reason.
 */
export function HelpLink({ page, label }: { readonly page: string; readonly label: string }): ReactNode {
  const { docsUrl } = useCaller();
  if (docsUrl !== '')
    return (
      <a className="help-link" href={urlOfPage(docsUrl, page)} target="_blank" rel="noreferrer">
        {label} ↗
      </a>
    );
  const localUrl = urlOfPage(LOCAL_DOCS_URL, page);
  return (
    <DialogButton label={label} title="Open the manual" variant="quiet">
      <p>
        This gateway has no address of the manual. Run <code>npm run docs</code> in a clone of Milena’s repository, and
        then open:
      </p>
      <a className="help-link" href={localUrl} target="_blank" rel="noreferrer">
        {localUrl}
      </a>
      <p className="muted">
        To link to a published site instead, set <code>admin.docs.url</code> on the gateway.
      </p>
    </DialogButton>
  );
}
