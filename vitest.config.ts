// The test projects: unit (pure and property tests), integration (a real API server or real processes), e2e (the story on a whole cluster).
import { defineConfig } from 'vitest/config';

// Module mocks stay behind where files share a process, so the few files that mock modules have one each.
const mocking = ['cli/enc/*Command.test.ts', 'cli/enc/testAgainstCluster.test.ts', 'crypto/blsFallback.test.ts', 'crypto/sodium.test.ts', 'policy/ruleIndex.test.ts'];
// So have those that count timers: one that an earlier file left behind sets itself again, on the faked clock.
const countingTimers = ['chain/inflow', 'chain/node/snapshot/snapshotPeers', 'operator/agent/quoteWatch', 'operator/enforcement/enforcementWatch', 'operator/resolver/serviceTable', 'webhooks/recordVerdict'];
const isolated = [...mocking, ...countingTimers.map((name) => `${name}.test.ts`)];
const everywhere = ['api', 'crypto', 'receipts', 'policy', 'chain', 'kube', 'operator', 'webhooks', 'services', 'cli', 'e2e', 'bench', 'scripts', 'model'];
const setupFiles = ['scripts/testSetup.ts'];

export default defineConfig({
  test: {
    maxWorkers: 2,
    projects: [
      {
        test: {
          name: 'unit',
          setupFiles,
          include: everywhere.map((folder) => `${folder}/**/*.test.ts`),
          exclude: ['**/*.integration.test.ts', 'e2e/addons/**', 'e2e/cases/**', 'e2e/image/**', 'e2e/mainnet/**', 'node_modules/**', ...isolated],
          // One process for many files: loading every module anew for each file took longer than the tests.
          isolate: false,
          testTimeout: 20_000,
          // `make fuzz`; see chain/testing/fuzz.ts.
          provide: { fuzzSeconds: Number(process.env['FUZZ_SECONDS'] ?? 0) },
        },
      },
      { test: { name: 'unit-isolated', setupFiles, include: isolated, testTimeout: 20_000 } },
      {
        test: {
          name: 'integration',
          globalSetup: 'scripts/bundleForTests.ts',
          setupFiles,
          include: everywhere.map((folder) => `${folder}/**/*.integration.test.ts`),
          testTimeout: 120_000,
          hookTimeout: 180_000,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['e2e/cases/**/*.test.ts'],
          testTimeout: 300_000,
          hookTimeout: 1_500_000,
          fileParallelism: false,
        },
      },
      { test: { name: 'image', include: ['e2e/image/**/*.test.ts'], testTimeout: 1_800_000, hookTimeout: 900_000 } },
      ...['mainnet', 'addons'].map((name) => ({ test: { name, include: [`e2e/${name}/**/*.test.ts`], testTimeout: 1_200_000, hookTimeout: 2_400_000, fileParallelism: false } })),
    ],
  },
});
