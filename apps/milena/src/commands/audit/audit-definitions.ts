import type { MilenaCommand } from '@milena/cli-runtime';

/** `milena audit`. */
export function addAudit(program: MilenaCommand): void {
  program
    .command('audit')
    .description('Verify the audit log')
    .command('verify')
    .description('Check that no audit record was changed or removed, and print the last hash')
    .example('Verify a rotated file and the current one', 'milena audit verify node-1.audit.1 node-1.audit')
    .argument('<file...>', 'Audit log files, oldest first')
    .option('--since <hash>', 'Require all records after this hash from an earlier run; older records may be missing')
    .action(async (files, options) => (await import('./audit-verify.js')).verifyAuditCommand(files, options));
}
