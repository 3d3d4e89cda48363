import { afterAll, afterEach, beforeAll, beforeEach } from 'vitest';
import { useKafka as use } from './index.js';

export const useKafka = (options) => use(options, { beforeAll, beforeEach, afterEach, afterAll });
