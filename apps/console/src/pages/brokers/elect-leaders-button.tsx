import { ElectLeadersRequest_ElectionType as ElectionType } from '@milena/proto/admin/placement';
import { TopicService } from '@milena/proto/admin/topic';
import type { ReactNode } from 'react';
import { useMay } from '../../caller/caller';
import { plural } from '../../format/numbers';
import { ActionButton, ActionForm } from '../../ui/action';
import { Notice } from '../../ui/notices';

/** Evens out the leaders after restarts. A balance does not, because it changes only which replica is preferred. */
export function ElectLeadersButton(): ReactNode {
  return (
    <ActionButton label="Elect preferred leaders" isAllowed={useMay()('ALTER', 'CLUSTER')}>
      <ActionForm
        method={TopicService.method.electLeaders}
        request={() => ({ name: 'topics/-', electionType: ElectionType.PREFERRED })}
        submitLabel="Elect"
        renderResult={({ partitions, failures }) => (
          <>
            <p>The leader of {plural(partitions.length, 'partition')} changed.</p>
            {failures[0] && (
              <Notice tone="warning" title={`The election failed for ${plural(failures.length, 'partition')}`}>
                {failures[0].partition}: {failures[0].errorMessage}
              </Notice>
            )}
          </>
        )}
      >
        <p>
          The first replica of every partition becomes its leader, if that replica is in sync. No data is copied, and no
          committed record is lost.
        </p>
      </ActionForm>
    </ActionButton>
  );
}
