import { adminPackage, runGrpcurl } from '../../clients/admin-callers.ts';
import { expect } from '../../process.ts';
import type { SectionContext } from '../run-section.ts';

/** Checks that reflection serves the validation rules in a form that grpcurl prints. */
export async function setUp({ cluster }: SectionContext) {
  const address = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  const { stdout, stderr } = await runGrpcurl(address, 'describe', `${adminPackage}.AddPartitionsRequest`);
  const hasRules = ['buf.validate.field', 'topic_name', 'gte: 1'].every((text) => stdout.includes(text));
  expect(hasRules, `grpcurl describe shows no validation rules:\n${stdout}${stderr}`);
}
