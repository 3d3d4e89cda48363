import type { ReactNode } from 'react';
import { useCaller } from '../caller/caller';
import { BUNDLED_DOCS_URL, urlOfPage } from './manual-pages';

/** Links to a page of the manual: on the documentation site at `admin.docs.url`, or else in the gateway. */
export function HelpLink({ page, label }: { readonly page: string; readonly label: string }): ReactNode {
  const { docsUrl } = useCaller();
  return (
    <a className="help-link" href={urlOfPage(docsUrl || BUNDLED_DOCS_URL, page)} target="_blank" rel="noreferrer">
      {label} ↗
    </a>
  );
}
