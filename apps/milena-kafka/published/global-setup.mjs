// Starts one server that is shared by all workers of Jest, Vitest or `node --test --test-global-setup`.
import { shareServer } from './index.js';

export default shareServer;
export const globalSetup = shareServer;
