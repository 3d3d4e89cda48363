import { Component, type ReactNode } from 'react';
import { describeError } from '../api/describe-error';
import { Button } from '../ui/button';
import { Notice } from '../ui/notices';
import { Page } from '../ui/page';

/** Shows the error of a page that failed to render or to load. After an upgrade, the gateway no longer has the old chunks. */
export class PageBoundary extends Component<{ readonly children: ReactNode }, { readonly message?: string }> {
  override state: { readonly message?: string } = {};

  static getDerivedStateFromError(error: unknown): { readonly message: string } {
    return describeError(error);
  }

  override render(): ReactNode {
    if (this.state.message === undefined) return this.props.children;
    return (
      <Page title="This page failed to load" actions={<Button onPress={() => location.reload()}>Reload</Button>}>
        <Notice tone="danger">{this.state.message}</Notice>
      </Page>
    );
  }
}
