export { committing, GroupCoordinatorFixture } from './group-coordinator-fixture';
