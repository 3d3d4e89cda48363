// One server for all workers of Jest, of Vitest, or of `node --test --test-global-setup`.
import { shareServer } from './index.js';

export default shareServer;
export const globalSetup = shareServer;
